package handin

// An Entry is one item in a class's folder that may be a submission. It is either a single file or
// folder, or the set of files that one student has uploaded to Canvas or Moodle.
type Entry struct {
	// Path is the location of the file or folder. It is "" if Files is set.
	Path string
	// Name identifies the entry in reports. It is normally a printable form of Path. If Files is
	// set, it is a synthetic path that ends in the sender's name and ID.
	Name string
	// FeedbackDir is the name of the entry's feedback folder. It is unique within the class, even
	// on a case-insensitive file system.
	FeedbackDir string
	// IgnoreReason explains why the entry is not a submission. It is "" for a submission.
	IgnoreReason string

	// Files lists the separately uploaded files that make up the submission.
	Files []File
	// Sender is the uploader. It is zero unless the entry was exported from Canvas or Moodle.
	Sender Sender
	// Remarks holds a note for the report about each upload that was superseded by a newer one.
	Remarks []string
	// IsTransient is true if the submission has no path that a later command could refer to,
	// because it was assembled from separate uploads or is inside the zip file of a whole class.
	IsTransient bool

	isDir    bool
	classZip *zippedClass // zip file that contains the entry, or nil if the class is a folder
}

// A File is an uploaded file or folder that is part of an [Entry].
type File struct {
	Path string // location of the upload
	Name string // name within the submission, or "." if the upload is the whole submission
}

// NewEntry returns the entry for a standalone submission at path.
func NewEntry(path string) Entry {
	name := printableName(path)
	folder := BaseName(name)
	if folder == ".." { // Feedback must not be written outside the feedback directory.
		folder = "."
	}
	return Entry{Path: path, Name: name, FeedbackDir: folder}
}

// isDirOrArchive reports whether the entry could contain a complete submission.
func (e Entry) isDirOrArchive() bool { return e.isDir || IsArchive(e.Path) }
