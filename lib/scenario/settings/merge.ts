/**
 * Merges the sources of a simulation's settings. From the weakest to the strongest, they are:
 *
 * 1. the defaults in the table of shared settings
 * 2. the protocol's defaults, a disk for a product that syncs, and the common workload of a comparison
 * 3. a built-in testbed, and the defaults that other settings or faults imply
 * 4. a product's costs and defaults
 * 5. a testbed's file
 * 6. the user's settings, including those in a product's configuration
 *
 * A stronger source replaces a setting's whole value, and cancels the alternatives that its row lists.
 */

import { checkNames, UsageError, unknownName } from "../../core/errors.ts";
import { only, type Settings, without } from "../../core/settings/setting-texts.ts";
import { USUAL_FSYNC } from "../../core/settings/shared/machine.ts";
import { MACHINE_SETTINGS, SHARED_KEYS, sharedRow } from "../../core/settings/shared-settings.ts";
import { hasExtension } from "../../core/words.ts";
import { type Product, simulationSettings, skipsDisk, waitsForDisk } from "../../products/product.ts";
import { profileOf } from "../../simulation/profile.ts";
import type { AnyProtocol } from "../../simulation/protocol.ts";
import { sharedSettingsOf } from "../../simulation/shared-settings.ts";
import { faultDefaults, splitPaths, withDescription } from "../deployment.ts";
import { crashDefaults } from "../fault-defaults.ts";
import { impliedLoad } from "../load.ts";
import { impliedHardware } from "../machines.ts";
import { SettingReader } from "../setting-reader.ts";
import { serverSetting } from "../testbeds.ts";
import { type TableFile, withFiles } from "./own-files.ts";
import { TESTBEDS, YCSB } from "./presets.ts";
import { readTestbedFile, type TestbedFile } from "./testbed-file.ts";

export interface MergedSettings {
  /** Reads the shared settings. */
  readonly reader: SettingReader;
  /** The settings of the user and the testbed's file, under their names and before a product translates them. */
  readonly stated: Settings;
  /** The protocol's own settings that were stated, by their stored keys and with the contents of their files. */
  readonly own: Settings;
  /** The protocol's defaults for its own settings, beyond those in its table. */
  readonly ownDefaults: Settings;
  /** The paths into a deployment's description. */
  readonly paths: Settings;
  readonly tables: readonly TableFile[];
  readonly hasTestbed: boolean;
}

/** @throws UsageError for an unknown setting or testbed */
export function mergeSettings(
  where: string,
  protocol: AnyProtocol,
  given: Settings,
  faults: readonly string[],
  product?: Product,
  common: Settings = {},
): MergedSettings {
  const { parameters } = protocol;
  const profile = profileOf(protocol);
  const shadowed = profile.shadowable.filter((key) => key in parameters);
  // These names mean only the system's own settings, so their usual defaults still describe the machines.
  const foreign = SHARED_KEYS.filter((key) => !profile.sharedKeys.includes(key));
  checkSettingNames(where, protocol, only(given, foreign));
  const user = withDeclared(protocol, without(given, shadowed), given);
  const { testbed, file } = testbedOf(where, user);
  const inFile = fileSettings(protocol, user, file);
  const stated = { ...inFile, ...user };
  const counted = withServerCount(where, protocol, stated, product);
  const translated = product ? simulationSettings(product, counted) : counted;
  const { settings: shared, paths } = splitPaths(where, protocol, translated);
  const ownStated = { ...without(shared, SHARED_KEYS), ...only(given, shadowed) };
  checkSettingNames(where, protocol, ownStated);
  const { own: read, tables } = withFiles(protocol, ownStated, shared.replay);
  const own = withDescription(where, protocol, read, paths, shared.cores);
  const implied = {
    ...(product && waitsForDisk(product, counted) && { fsync: USUAL_FSYNC }),
    ...common,
    ...testbedDefaults(protocol, testbed, shared),
    ...impliedHardware(where, shared),
    ...impliedLoad(where, shared),
  };
  const ofProtocol = defaultsOf(protocol, implied, { ...shared, ...ownStated, ...own });
  const defaults = {
    ...ofProtocol,
    ...faultDefaults(protocol, faults),
    ...crashDefaults(protocol, ofProtocol, faults, shared),
  };
  const usual = { ...without(defaults, shadowed), ...only(defaults, foreign) };
  const reader = new SettingReader(where, without(usual, replacedBy(shared)), shared, {
    replaced: without({ ...usual, ...file?.settings }, Object.keys(shared)),
    skipsDisk: product !== undefined && skipsDisk(product, counted),
    presetsAck: product !== undefined && !("tcpAckBytes" in counted),
    ...(file && { file: file.path, inFile: without(inFile, Object.keys(user)) }),
  });
  const ownDefaults = {
    ...only(without(defaults, foreign), [
      ...shadowed,
      ...Object.keys(parameters).filter((key) => !sharedRow(key)),
    ]),
    ...profile.ownDefaults,
  };
  return { reader, stated, own, ownDefaults, paths, tables, hasTestbed: testbed !== undefined };
}

/** Resolves the setting `testbed` to the defaults of a built-in testbed, and to the file that extends it. */
export function testbedOf(
  where: string,
  { testbed: given = "none" }: Settings,
): { readonly testbed?: Settings; readonly file?: TestbedFile | undefined } {
  if (given === "none") return {};
  const file = hasExtension(given, ".json") ? readTestbedFile(given) : undefined;
  const name = file?.base ?? given;
  if (Object.hasOwn(TESTBEDS, name)) return { testbed: TESTBEDS[name], file };
  throw unknownName(where, "testbed", name, [...Object.keys(TESTBEDS), "FILE.json"]);
}

/** Adds the shared settings that a system declares, unless the user's settings or testbed replace them. */
function withDeclared(protocol: AnyProtocol, user: Settings, given: Settings): Settings {
  const machines = "testbed" in user ? Object.keys(MACHINE_SETTINGS).filter((key) => key !== "nodes") : [];
  return {
    ...without(profileOf(protocol).declaredTexts(given), [...replacedBy(user), ...machines]),
    ...user,
  };
}

/** Lists the settings that these ones cancel. */
export const replacedBy = (settings: Settings): string[] =>
  Object.entries(settings).flatMap(([key, text]) =>
    text === "none" ? [] : (sharedRow(key)?.replaces ?? []),
  );

/** Closed arrivals state a number of users, and so have the same alternatives. */
const asUsers = ({ arrivals }: Settings): Settings => (arrivals?.startsWith("closed") ? { users: "" } : {});

/** Returns the settings of a testbed's file that the user has not replaced. */
function fileSettings(protocol: AnyProtocol, user: Settings, file?: TestbedFile): Settings {
  if (file === undefined) return {};
  const replaced = [
    ...replacedBy({ ...user, ...asUsers(user) }),
    ...Object.keys(YCSB[user.ycsb?.toLowerCase()] ?? {}),
    ...((serverSetting(protocol) ?? "") in user ? ["nodes"] : []),
  ];
  const isClosed = "users" in asUsers(file.settings) && replaced.includes("users");
  return without(file.settings, isClosed ? [...replaced, "arrivals"] : replaced);
}

/** Adds the settings of the testbed's file that the user has not replaced. */
export const withFileSettings = (where: string, protocol: AnyProtocol, user: Settings): Settings => ({
  ...fileSettings(protocol, user, testbedOf(where, user).file),
  ...user,
});

/** Returns the protocol's count of servers if `nodes` stands for it, as it does on a testbed and in some products. */
export function countedByNodes(
  protocol: AnyProtocol,
  stated: Settings,
  product?: Product,
): string | undefined {
  const name = serverSetting(protocol);
  const isOfProduct = product?.deployed !== undefined && !(String(name) in stated);
  return isOfProduct || (stated.testbed ?? "none") !== "none" ? name : undefined;
}

/** Replaces `nodes` by the count of servers that it stands for. */
export function withServerCount(
  where: string,
  protocol: AnyProtocol,
  stated: Settings,
  product?: Product,
): Settings {
  const name = countedByNodes(protocol, stated, product);
  const { nodes, ...others } = stated;
  if (name === undefined || nodes === undefined) return stated;
  if (name in stated)
    throw new UsageError(`${where}: with a testbed, nodes counts the ${name}, so set only one of them`);
  return { ...others, [name]: nodes };
}

/** Protocols with several roles keep their own clients, and unlimited links have no packets. */
const testbedDefaults = (protocol: AnyProtocol, testbed: Settings | undefined, shared: Settings): Settings =>
  without(testbed ?? {}, [
    ...(serverSetting(protocol) === undefined ? [] : ["clients"]),
    ...(shared.bandwidth === "none" ? ["framing"] : []),
  ]);

/** Combines a protocol's defaults with those that other settings imply. A protocol without clients gets none. */
function defaultsOf(protocol: AnyProtocol, implied: Settings, stated: Settings): Settings {
  const usual = sharedSettingsOf(protocol, { ...implied, ...stated });
  const texts = Object.entries(usual).flatMap(([key, value]) =>
    value === undefined ? [] : [[key, String(value)]],
  );
  return {
    ...Object.fromEntries(texts),
    ...without(implied, [
      ...(usual.clients === "none" ? ["clients"] : []),
      ...profileOf(protocol).fixedDefaults,
      ...Object.keys(protocol.parameters),
    ]),
  };
}

function checkSettingNames(where: string, protocol: AnyProtocol, settings: Settings): void {
  const { name, parameters } = protocol;
  const { sharedKeys } = profileOf(protocol);
  if (sharedKeys.includes("readShare") && settings.reads !== undefined && /^[\d.+-]/.test(settings.reads))
    throw new UsageError(
      `${where}: the reads setting selects the protocol's read mode, got reads=${settings.reads}; use readShare for the fraction of reads`,
    );
  checkNames(`${where} ${name}`, "setting", Object.keys(settings), [
    ...Object.keys(parameters),
    ...sharedKeys,
  ]);
}
