// Package training stores the models that the validators are training, and advances them by a
// bounded amount of work in each block.
//
// A job consists of the rows that the model's query returned, the state of its train.Trainer, and a
// cursor into the rows. All of it is in the training unit, so a node that restarts or joins
// continues where the others are. Nodes never serve that unit to clients, because the rows are
// subject to privileges.
//
// The resulting model must never depend on how the work was divided into blocks.
package training
