/** Turns a saved link to Explore into the present shape. */

const FORMER_SLIDERS = new Map([
  ["receive", "cpuReceive"],
  ["service", "serviceTime"],
  ["spread", "serviceScv"],
]);

/** Returns the values in a link's query by name, given the names of its system's sliders. */
export function upgradeLink(query: string, sliders: readonly string[]): Map<string, string> {
  const present = (name: string): string =>
    sliders.includes(name) ? name : (FORMER_SLIDERS.get(name) ?? name);
  return new Map([...new URLSearchParams(query)].map(([name, text]) => [present(name), text]));
}
