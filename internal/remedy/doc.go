// Package remedy words what an install of Holdfast lacks, and the commands that mend it. holdfast adopt and
// holdfast doctor share it. It never runs such a command, and never grants a right.
package remedy
