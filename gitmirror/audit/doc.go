// Package audit receives audit events from an API server, and finds the author of each change that the watch reports.
//
// Audit events prove who made a change. They never say what changed, because the API server drops events when its
// buffer is full. A change without an audit event is still a change, with an unknown author.
//
// The receiver answers as soon as the facts of a batch are in the index. The index is in memory, so a slow Git server
// cannot slow down the API server. If there are too many batches at once, the receiver answers 503 and the API server
// sends them again. The size of the index limits the memory that a burst of events needs.
//
// The index ends with the process; package authors passes its facts to the next one. Edits whose facts are lost are committed
// without an author.
package audit
