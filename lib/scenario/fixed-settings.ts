/** Chooses the settings that a result's setup line states. */

import type { Settings } from "../core/settings/setting-texts.ts";
import { NEAR_EVERY_NODE, NEAR_LEADER } from "../core/settings/shared/load.ts";
import { RUN_SETTINGS, sharedRow } from "../core/settings/shared-settings.ts";
import { calibrationOf } from "../core/spec/calibration.ts";
import { longestRtt } from "../core/spec/longest-rtt.ts";
import { originOf } from "../core/spec/origin.ts";
import { realSites } from "../core/spec/real-sites.ts";
import type { SystemSpec } from "../core/spec/system.ts";
import { type Dimension, formatTyped, parseQuantity, SI_UNIT } from "../core/units.ts";
import { productIndex } from "../products/index.ts";
import { hasFlag } from "../protocols/declarations.ts";
import type { FixedSetting } from "../results/setup.ts";
import { profileOf } from "../simulation/profile.ts";
import type { SimulateInput } from "./input.ts";
import type { UsedSetting } from "./setting-reader.ts";

/** Longer values, such as inline JSON and the contents of files, are not repeated. */
const MAX_LENGTH = 100;

/** Whether a shared setting is decisive, or has an unusual value that a testbed, protocol, or product chose. */
function isNotable({ key, name, text }: UsedSetting): boolean {
  const row = name === undefined && text !== "closed" ? sharedRow(key) : undefined;
  return row !== undefined && (row.decisive ?? text !== row.default);
}

/** The settings whose usual defaults describe the plainest workload. */
const PLAIN_LOAD = ["readShare", "keys"];

const hasNoDelays = ({ network }: SystemSpec): boolean => longestRtt(network, "sites") === 0;

/** Whether a default is the plainest one, or follows from the name of the testbed or the product. */
function goesWithoutSaying(name: string, text: string, stated: Settings, input: SimulateInput): boolean {
  const { protocol, system } = input;
  const row = sharedRow(name);
  if (row === undefined || name === "nodes") return false;
  if (name === "clients" && text === NEAR_LEADER) return !profileOf(protocol).hasNodes || hasNoDelays(system);
  const isOfProduct = originOf(system, "settings").product?.preset.includes(name) === true;
  return "testbed" in stated || isOfProduct || (PLAIN_LOAD.includes(name) && text === row.default);
}

/** Whether a replication protocol's own setting is its read mode and clients read, or its mode or a timeout and something fails. */
const isDecisiveOwn = ({ key, name, text }: UsedSetting, inputs: readonly SimulateInput[]): boolean =>
  inputs.some(({ protocol, system, workload }) =>
    name === "reads"
      ? workload.reads > 0
      : protocol.traits &&
        system.faults?.length &&
        (key === "mode" ||
          (system.settings.failover !== false &&
            hasFlag(protocol, key, "isTimeout") &&
            Number.parseFloat(text) > 0)),
  );

/** Whether an own setting is a cost of each request, and is not 0. */
const isCost = ({ key, name, text }: UsedSetting, { protocol }: SimulateInput): boolean =>
  name !== undefined && hasFlag(protocol, key, "isCost") && Number.parseFloat(text) !== 0;

/** Whether an own setting has the value with which people run a product, which differs from the product's default. */
function isDeployed({ name }: UsedSetting, { system }: SimulateInput): boolean {
  const product = productIndex.get(originOf(system, "settings").product?.name ?? "");
  return Object.keys(product?.deployed?.({}) ?? {}).some((key) => product?.settings[key].as === name);
}

/** Whether a system's profile asks for a setting to be stated. A warm-up time of 0 is none. */
const isDeclared = ({ key, name, text }: UsedSetting, { protocol }: SimulateInput): boolean =>
  profileOf(protocol).decisive.includes(key) &&
  (name === undefined || key !== "warmUp" || Number.parseFloat(text) > 0);

/** Whether the network has sites that are at least a millisecond apart. */
const isSpread = ({ system: { network } }: SimulateInput): boolean =>
  realSites(network).length > 1 && longestRtt(network, "sites") >= 1e-3;

/** Returns the setting `leaderIn`, if the leader starts at the same one of several sites at all points. */
function leaderSite(inputs: readonly SimulateInput[]): string[][] {
  const [site, ...others] = new Set(
    inputs.map(
      ({ system: { network, settings } }) => network.sites[network.placement[Number(settings.initialLeader)]],
    ),
  );
  return site !== undefined && others.length === 0 && inputs.every(isSpread) ? [["leaderIn", site]] : [];
}

const AT_LEADER = "batches at its leader, which still handles every request";

/** Returns the protocol's notes on its implementation that matter to a comparison in this setup. */
export function implementationNotes(name: string, input: SimulateInput): string[] {
  const { protocol, system, workload } = input;
  const { withDisk, acrossSites, withConflicts } =
    protocol.traits?.(system.settings, system.network.placement.length).notes ?? {};
  const isAtLeader =
    Number(system.settings.batchMax) > 1 &&
    system.settings.batchAt === "leader" &&
    originOf(system, "settings").product === undefined;
  const hasConflicts =
    workload.clients.length > 1 && (workload.popularity !== undefined || workload.keys === 1);
  return [
    system.disk !== null && withDisk,
    isSpread(input) && acrossSites,
    hasConflicts && withConflicts,
    isAtLeader && AT_LEADER,
  ].flatMap((note) => (note ? `Note: ${name} ${note}.` : []));
}

function numberIn(text: string, dimension: Dimension): Pick<FixedSetting, "value" | "unit"> {
  try {
    const value = parseQuantity("", text, dimension);
    return Number.isFinite(value) ? { value, unit: dimension === "one" ? "" : SI_UNIT[dimension] } : {};
  } catch {
    return {};
  }
}

/** Shortens the numbers that the user's code computed. The setting's `value` keeps their digits. */
const rounded = (text: string): string =>
  text.replace(/\d+\.\d{8,}/g, (number) => String(Number(Number(number).toPrecision(5))));

/** Rewrites a size that is not round in its unit, such as `9.765625 KiB`, as `10 kB` or in bytes. */
function roundSize(text: string): string {
  const { value } = numberIn(text, "size");
  if (value === undefined || !/\.\d{3}/.test(text) || value < 1000) return text;
  const typed = formatTyped(Math.round(value), "size", 12);
  const inBytes = `${Math.round(value)} B`;
  return typed.length <= inBytes.length ? typed : inBytes;
}

/** Drops the folders of an absolute path, which mean nothing to the reader of a report. */
const withoutFolders = (text: string): string => text.replace(/(?<=^|,)(?:\w:)?[\\/][^,]*[\\/]/g, "");

/**
 * Lists the stated settings of one system, and then its notable defaults that are the same at all its points.
 *
 * @param stated the settings that the user gave, under the user's names
 * @param varied the names of the swept settings
 */
export function fixedSettings(
  inputs: readonly SimulateInput[],
  stated: Readonly<Record<string, string>>,
  varied: readonly string[] = [],
  units: Readonly<Record<string, Dimension>> = {},
): FixedSetting[] {
  const isConstant = (one: UsedSetting): boolean =>
    inputs.every(({ used }) => used.some(({ key, text }) => key === one.key && text === one.text));
  const isOccupied = (site: string): boolean =>
    inputs.some(({ system }) => system.network.sites.includes(site));
  const isShown = (one: UsedSetting): boolean =>
    isNotable(one) ||
    isDecisiveOwn(one, inputs) ||
    [isCost, isDeployed, isDeclared].some((is) => is(one, inputs[0]));
  const defaults = inputs[0].used
    .filter((one) => isShown(one) && isConstant(one))
    .filter(({ key, name = key }) => !(key in stated || name in stated || varied.includes(key)))
    .map(({ key, name = key, text }) => [
      name,
      key === "sites" ? text.split(",").filter(isOccupied).join() : (inputs[0].stated[key] ?? text),
    ]);
  return [...Object.entries(stated), ...defaults, ...("leaderIn" in stated ? [] : leaderSite(inputs))]
    .filter(
      ([name]) =>
        !varied.includes(name) &&
        (!Object.hasOwn(RUN_SETTINGS, name) || name in inputs[0].protocol.parameters) &&
        name !== "configText",
    )
    .map(([name, given]) => {
      const text = rounded(withoutFolders(units[name] === "size" ? roundSize(given) : given)).replace(
        / 1\/s$/,
        "/s",
      );
      const isShort = text.length <= MAX_LENGTH && !text.includes("\n");
      const isImplied = !(name in stated) && goesWithoutSaying(name, text, stated, inputs[0]);
      const isNear = name === "clients" && [NEAR_LEADER, NEAR_EVERY_NODE].includes(text);
      return {
        name,
        text: isShort ? text : "…",
        ...(isImplied && { isImplied }),
        ...(calibrationOf(inputs[0].system).costs.includes(name) && { isFitted: true as const }),
        ...(isNear && !isImplied && !(name in stated) && { hasNoDistance: true as const }),
        ...(name in stated && { isStated: true as const }),
        ...numberIn(given, units[name] ?? "one"),
      };
    });
}
