// Package doctor finds what is wrong with an install of the chart, and words the remedy.
//
// Gather reads the cluster, and Examine judges what it has read. Nothing is changed: the only writes are reviews of rights,
// dry runs of the controllers' pods, and a dry run that makes the API server call the admission webhook. Access to Git is judged by
// what gitmirror reports, because only its network and credentials count.
// Only the rules of branches are asked of the Git hosts, through package githost.
package doctor
