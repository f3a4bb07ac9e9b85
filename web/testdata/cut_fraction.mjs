// Formats numbers with short and long fractions for a table.
import { cell } from "../lib/text.js";

console.log(["12.99", "0.1234", "9.47787", "1.23456e+20"].map((n) => cell(n, "numeric")).join(" "));
