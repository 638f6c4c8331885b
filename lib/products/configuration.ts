/** Reads settings from a product's native configuration file. */
import { UsageError } from "../core/errors.ts";
import type { Assignments, Product, ProductSetting } from "./product.ts";

/**
 * Extracts the settings that Protolab simulates from a configuration file, and ignores everything else.
 * Accepts `name=value`, `name: value`, and space-separated directives as in redis.conf and haproxy.cfg.
 * @param where the file name, for error messages
 * @throws UsageError if the file contains none of the supported settings
 */
export function readConfiguration(product: Product, text: string, where: string): Assignments {
  const found: Record<string, string> = {};
  for (const line of text.split(/\r?\n/)) {
    const bare = line
      .replace(/(^|\s)#.*$/, "")
      .replace(/[;\s]+$/, "")
      .trim();
    // Skip blank lines and block headers. In `upstream backend {`, `backend` is a name and not a value.
    if (bare === "" || bare.endsWith("{")) continue;
    for (const [name, setting] of Object.entries(product.settings)) {
      const value = valueIn(bare, name, setting);
      if (value !== null) found[name] = value;
    }
  }
  if (Object.keys(found).length === 0)
    throw new UsageError(
      `${product.name}: ${where} must contain at least one supported setting (${Object.keys(product.settings).join(", ")}), got none`,
    );
  return found;
}

function valueIn(line: string, name: string, { as }: ProductSetting): string | null {
  const isChoice = (value: string): boolean => typeof as === "object" && Object.hasOwn(as, value);
  const assigned = /^[-\s]*([\w.-]+)\s*[:=]\s*(.+)$/.exec(line);
  if (assigned !== null) {
    if (assigned[1] !== name) return null;
    // One of a setting's named choices can look like a duration, as `2m` does in NATS. Such a value must not
    // be rewritten as a duration.
    const value = unquote(assigned[2]);
    return isChoice(value) ? value : normalizeValue(value);
  }
  const words = line.split(/\s+/);
  const at = words.indexOf(name);
  // nginx selects a balancing method with a bare directive, such as `least_conn;` or `random two;`.
  if (at < 0) return isChoice(words.join(" ")) ? words.join(" ") : null;
  if (words[0] === "no") return "off";
  // Sentinel puts the value last (`sentinel down-after-milliseconds PRIMARY 30000`). A flag without a value
  // (`option redispatch`) means "on".
  return normalizeValue((words[0] === "sentinel" ? words.at(-1) : words[at + 1]) ?? "on");
}

const unquote = (value: string): string => value.trim().replace(/^(["'])(.*)\1$/, "$2");

/** Strips quotes, and rewrites a duration such as `5m` to `5 min`. */
const normalizeValue = (value: string): string => unquote(value).replace(/^(\d+)m$/, "$1 min");
