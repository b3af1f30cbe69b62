// Package round decides in which order the held Kustomizations of one GitRepository run.
//
// Flux applies what the source has when a run starts, and wants each dependency at that same revision. So the
// Kustomizations run in rounds. A round takes the commit that the source has, and keeps the source still until its runs
// have started, for Bound at most. Only a chain of dependsOn that did not fit into one round gets more time in the next.
// Between two rounds the source fetches once, for all requests that wait.
//
// A Line knows the members of one source. Step tells each member its Turn, and says what to do with the source. A Line
// reads no clock and performs nothing. If it is lost, the members join again, and the source fetches once more.
//
// docs/adr/0012-rounds.md has the reasons.
package round
