// Package report puts failures and verdicts into words for the terminal, in the reader's language.
// It decides nothing about them: package runner ranks and groups failures, and package triage
// investigates them.
package report
