/** Assertions that let a notebook check each conclusion where it states it. */
import { DomainError, show } from "../core/errors.ts";
import { inNotebook } from "./display.ts";
import { FALSE_CLAIM, TRUE_CLAIM } from "./summary-outputs.ts";

/**
 * Checks a conclusion, and prints `holds: …` or `does not hold: …`. A notebook continues after a false claim and
 * lists it in its summary. `protolab notebook` then fails after the last cell.
 *
 * @throws DomainError if `holds` is false outside a notebook or is not a boolean, or if `text` is empty
 * @example
 * claim("twice two is four", 2 * 2 === 4); // => undefined
 */
export function claim(text: string, holds: boolean): void {
  if (typeof text !== "string" || text.trim() === "")
    throw new DomainError(
      `claim: text must be a non-empty string that describes the claim, got ${show(text)}`,
    );
  if (typeof holds !== "boolean")
    throw new DomainError(`claim: ${show(text)} must be true or false, got ${show(holds)}`);
  if (!holds && !inNotebook()) throw new DomainError(`claim: ${show(text)} must hold, got false`);
  console.log(`${holds ? TRUE_CLAIM : FALSE_CLAIM}${text}`);
}
