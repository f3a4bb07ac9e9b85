package feature

// Ranges: there are range and multirange types, with their functions and aggregates.
const Ranges Since = 4
