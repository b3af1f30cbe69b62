// Package status builds the conditions that both programs report, and reads from them whether an object is well.
//
// Condition types and reasons are distinct Go types, so that mixing them up does not compile. The package keeps the
// transition time of a condition while its status stays the same, and limits the length of messages. It reads no clock
// and does not write to the API server.
package status
