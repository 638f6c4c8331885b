import { productIndex } from "../../products/index.ts";
import { findProtocol, protocolIndex } from "../../protocols/index.ts";

/**
 * Spells the name of a protocol or a product as its title does, such as `PigPaxos` for `pig-paxos`. A built-in name
 * that its title lacks is capitalized. Other text is returned unchanged.
 */
export function protocolTitle(name: string): string {
  const { title } = findProtocol(name) ?? productIndex.get(name) ?? {};
  if (title === undefined) return name;
  const words = name.replace(/[^\w-]/g, "\\$&").replaceAll("-", "[- ]?");
  const [found = name] = new RegExp(`\\b${words}`, "i").exec(title) ?? [];
  // A name may be short for a word of the title, as `postgres` is for PostgreSQL.
  const [word = ""] = /^\w*/.exec(title) ?? [];
  if (word.startsWith(found) && /[A-Z]$/.test(found)) return word;
  if (title.startsWith(found) || /[A-Z]/.test(found)) return found;
  if (!protocolIndex.has(name) && !productIndex.has(name)) return name;
  const spelled = name.replace(/\b(?:crdt|llm)\b/, (word) => word.toUpperCase()).replaceAll("-", " ");
  return spelled[0].toUpperCase() + spelled.slice(1);
}
