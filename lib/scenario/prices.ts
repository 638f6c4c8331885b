/** Reads what machines and traffic cost. */

import { readSettings } from "../core/setting-texts.ts";
import type { SystemSpec } from "../core/system.ts";
import { withPrices } from "../study/prices.ts";
import type { SettingReader } from "./setting-reader.ts";

const isNumber = (text: string): boolean => /^\s*[\d.]+\s*$/.test(text);

/** The system with its prices, where the settings state some. */
export function readPrices(reader: SettingReader, system: SystemSpec): SystemSpec {
  const machine = reader.text("price");
  if (machine === undefined) {
    reader.refuse(["traffic"], "without price");
    return system;
  }
  const traffic = reader.text("traffic");
  return withPrices(system, {
    machine: isNumber(machine) ? Number(machine) : machine,
    ...(traffic === undefined
      ? {}
      : { traffic: isNumber(traffic) ? Number(traffic) : regionsOf(reader.where, traffic) }),
  });
}

/** `Frankfurt=aws/eu-central-1,Tokyo=aws/ap-northeast-1`. */
const regionsOf = (where: string, text: string): Readonly<Record<string, string>> =>
  readSettings(
    where,
    "traffic",
    text.split(",").map((part) => part.trim()),
  );
