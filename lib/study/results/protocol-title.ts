import { findProtocol } from "../../protocols/index.ts";

/** Spells a protocol's name as its title does, such as `Raft` for `raft`. Other text is returned unchanged. */
export function protocolTitle(name: string): string {
  const start = findProtocol(name)?.title.slice(0, name.length) ?? name;
  return start.toLowerCase().replaceAll(" ", "-") === name ? start : name;
}
