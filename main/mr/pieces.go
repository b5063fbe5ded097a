package main

import "6.824/mr"

// minPiece is the size in bytes below which a piece is not worth a worker of its own.
const minPiece = 1 << 20

// pieceSize returns the size to cut files into: at most limit bytes, and such that each worker gets
// the same number of pieces of a large file. With a limit of 0, files stay whole.
func pieceSize(files []mr.File, workers int, limit int64) int64 {
	if limit <= minPiece {
		return limit
	}
	total := int64(0)
	for _, f := range files {
		total += f.Size
	}
	share := total / int64(workers)
	piecesPerWorker := 1 + (share-1)/limit
	return max(share/piecesPerWorker, minPiece)
}
