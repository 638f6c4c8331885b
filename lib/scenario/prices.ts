/** Reads the prices of machines and network traffic from settings. */

import { readSettings } from "../core/settings/setting-texts.ts";
import type { SystemSpec } from "../core/spec/system.ts";
import { withPrices } from "../measure/costs/prices.ts";
import { protocolNamed } from "../protocols/index.ts";
import type { SettingReader } from "./setting-reader.ts";

const isNumber = (text: string): boolean => /^\s*[\d.]+\s*$/.test(text);

/** Adds prices to the system if `price` is set, or if its services name their machines. */
export function readPrices(reader: SettingReader, system: SystemSpec): SystemSpec {
  const machine = reader.text("price");
  const hasOwn =
    Object.keys(protocolNamed(system.protocol).deployment?.machines(system.settings) ?? {}).length > 0;
  if (machine === undefined && !hasOwn) {
    reader.rejectIfSet(["traffic"], "without price");
    return system;
  }
  const traffic = reader.text("traffic");
  return withPrices(system, {
    ...(machine === undefined ? {} : { machine: isNumber(machine) ? Number(machine) : machine }),
    ...(traffic === undefined
      ? {}
      : { traffic: isNumber(traffic) ? Number(traffic) : regionsOf(reader.where, traffic) }),
  });
}

/** Parses each site's cloud region, such as `Frankfurt=aws/eu-central-1,Tokyo=aws/ap-northeast-1`. */
const regionsOf = (where: string, text: string): Readonly<Record<string, string>> =>
  readSettings(
    where,
    "traffic",
    text.split(",").map((part) => part.trim()),
  );
