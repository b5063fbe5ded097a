package lab1

import (
	"math/rand/v2"
	"strings"
)

// inputNames are the names of the course's input files, which are books. The suite keeps the names
// because some solutions search for the files themselves.
var inputNames = []string{
	"pg-being_ernest.txt", "pg-dorian_gray.txt", "pg-frankenstein.txt", "pg-grimm.txt",
	"pg-huckleberry_finn.txt", "pg-metamorphosis.txt", "pg-sherlock_holmes.txt",
	"pg-tom_sawyer.txt",
}

// inputTexts are the contents of the input files, in the order of inputNames.
var inputTexts = generateTexts()

// generateTexts returns a fixed pseudo-random text for each input file. The texts are short,
// because the write of every key/value pair has to be simulated. Even so, with the course's hash
// function nearly every map task has words for every reduce task.
func generateTexts() []string {
	const (
		wordsPerText    = 26
		repeatableWords = 6 // the first words of the vocabulary may occur twice in a text
	)
	vocabulary := strings.Fields("The the a A and of to in was he she it not you had with for " +
		"said all one Tom river night door letter king forest naïve café garden")
	separators := []string{" ", " ", " ", ", ", ".\n", "\r\n\r\n"}
	random := rand.New(rand.NewPCG(6, 824))

	var texts []string
	for range inputNames {
		var text strings.Builder
		shuffled := random.Perm(len(vocabulary) + repeatableWords)
		for _, i := range shuffled[:wordsPerText] {
			text.WriteString(vocabulary[i%len(vocabulary)])
			text.WriteString(separators[random.IntN(len(separators))])
		}
		texts = append(texts, text.String())
	}
	return texts
}

// realisticTexts returns inputTexts with the properties of the real books that a solution may rely
// on. Each text is ASCII, has no carriage returns, and has words for every reduce task.
func realisticTexts() []string {
	const extraWords = "\nabout after again always before came could day down eyes from good " +
		"great hand have head here house into know little long made man more much never nothing " +
		"old other over own see should some than them then there think time upon very way well\n"
	toASCII := strings.NewReplacer("\r", "", "ï", "i", "é", "e")

	var texts []string
	for _, text := range inputTexts {
		texts = append(texts, toASCII.Replace(text)+extraWords)
	}
	return texts
}
