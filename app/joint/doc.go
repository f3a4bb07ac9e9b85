// Package joint keeps the meaning of jointly owned objects out of the reach of any single party.
//
// A *collective* is a joint role or the network's own role. It has no keys, and acts only through
// scripts that its members have approved; package members counts the votes, and package execute
// runs the scripts. Two records protect what they have agreed on:
//
//   - The pins of a collective are its objects and all that those depend on ([Context.Repin]). No
//     statement may change the meaning of a pinned object unless that collective is one of its
//     parties ([Context.CheckPins]). Of what belongs to a single organisation, only streams, tables
//     and enums can be pinned. Anything else could change without DDL, as by a rebuild. Its
//     routines bind their names when they run, and can then use nothing else ([Pins]).
//   - The [Dependencies] of a proposal are the definitions and rows that its script used when it
//     was made ([Usage]). If one of them changes, the proposal lapses.
//
// Pins may list more than is still needed, until the collective's next script. They must never list
// less. docs/spec/joint.md specifies the rules.
package joint
