/** Assertions that let a notebook check each conclusion where it states it. */
import { DomainError, show } from "../../core/errors.ts";

/**
 * Asserts a conclusion in a notebook. Prints `holds: …` if the condition is true, and throws otherwise.
 *
 * @throws DomainError if `holds` is false or is not a boolean, or if `text` is empty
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
  if (!holds) throw new DomainError(`claim: ${show(text)} must hold, got false`);
  console.log(`holds: ${text}`);
}
