/** Turns the scope in a saved derived model of any version into the present shape. */

import { inputName, isSharedInput } from "../derive/algebra/symbols.ts";
import type { DerivedScope } from "../derive/print/derived-inputs.ts";
import { presentSetting, withKeys } from "./renamed-keys.ts";

/**
 * Returns a scope with the present names. Its inputs keep their order.
 *
 * @param settings the names of the protocol's settings. A setting of one letter, such as `f`, was saved as `fSetting`.
 *   One whose name a symbol has since taken, such as `slots`, was saved as it is.
 */
export function upgradeScope(
  { protocol, inputs, fixed = {} }: DerivedScope,
  settings: readonly string[],
): Required<DerivedScope> {
  const present = (input: string): string => {
    const letter = settings.find((name) => name.length === 1 && input === `${name}Setting`);
    if (letter !== undefined) return inputName(letter);
    const name = presentSetting(protocol, input);
    return settings.includes(name) && !isSharedInput(name) ? inputName(name) : name;
  };
  return {
    protocol,
    inputs: inputs.map(present),
    fixed: withKeys(fixed, (key) => presentSetting(protocol, key)),
  };
}
