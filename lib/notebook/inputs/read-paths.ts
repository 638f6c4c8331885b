/** Decides which strings of a call are paths of files that it reads. */
import type { Call } from "./code-calls.ts";
import { type Text, UNKNOWN } from "./code-values.ts";

/** A string that a call reads as a path. */
export interface ReadPath {
  readonly text: string;
  /** False for a setting, which may also be a plain value such as `2 ms`. */
  readonly isCertain: boolean;
  /** The name of the setting or option. */
  readonly key?: string;
}

const words = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

/** The functions whose first argument is a file that they read. */
const READERS = words(`readFile readFileSync createReadStream copyFile copyFileSync loadEnvFile
  arrivalInstants fromRttMatrix importTraces loadResult loadStudyFile measuredLatency measuredStalls readRows
  rentedMachines runNotebook scalingPoints`);
/** Protolab's methods that may take a file. They count even if the origin of their object is unknown. */
const METHODS = words("calibrate compareWith sweep with withMeasurements zip");
/** Protolab's functions that only show or write their arguments. */
const VIEWS =
  words(`claim dataTable displayBundle displayFigure dotsFigure export exportFigures format formula overview panels
  plot save seriesFigure table`);
/** The options that hold a text to show, or a path to write. */
const NOT_READ =
  words(`caption description file folder journal label labels meaning name note notes out output question
  report source subtitle summary title`);
/** The settings whose file may have a name without an extension. */
const FILE_SETTINGS = words("calibration config fsync replay rtt rttMatrix schedule serviceTime");

const isBuiltIn = (name: string): boolean =>
  name !== "with" && [Array, String, Map, Set, RegExp, Promise].some(({ prototype }) => name in prototype);
const looksLikePath = (text: string): boolean => /[./\\]/.test(text);

/** Returns the paths that a setting may name. A text may also hold whole settings, as in `schedule=day.csv`. */
export function settingPaths({ text, keys }: Text): ReadPath[] {
  if (keys.some((key) => NOT_READ.has(key))) return [];
  const key = keys.at(-1);
  const stated = text.split(/\s+(?=\w+=)/).flatMap((setting) => {
    const [, name, value] = /(\w+)=(.+)/s.exec(setting) ?? [];
    return value === undefined ? [] : settingPaths({ text: value, keys: [name] });
  });
  if (key === undefined || !(looksLikePath(text) || FILE_SETTINGS.has(key))) return stated;
  const parts = key === "config" ? text.split(",").map((part) => part.trim()) : [];
  return [...[text, ...parts].map((one) => ({ text: one, isCertain: false, key })), ...stated];
}

/** Returns the paths that a call reads. Printing, comparing, or writing a path does not read it. */
export function readPaths({ module, name, args }: Call): ReadPath[] {
  const [first = [], second = []] = args;
  const direct = (texts: readonly Text[], isCertain: boolean): ReadPath[] =>
    texts.filter(({ keys }) => keys.length === 0).map(({ text }) => ({ text, isCertain }));
  if (module === "child_process")
    return direct(
      [...first, ...second].filter(({ text }) => looksLikePath(text) && !text.includes(UNKNOWN)),
      false,
    );
  const opens = ["open", "openSync"].includes(name) && second.every(({ text }) => text.startsWith("r"));
  if (READERS.has(name) || (module.startsWith("fs") && opens))
    return [...direct(first, true), ...second.filter(({ keys }) => keys.length > 0).flatMap(settingPaths)];
  if (!["protolab", ""].includes(module) || VIEWS.has(name) || name.endsWith("Plot") || isBuiltIn(name))
    return [];
  if (module === "" && !METHODS.has(name)) return [];
  const named = args.flat().filter(({ text }) => looksLikePath(text));
  return [...direct(named, false), ...args.flat().flatMap(settingPaths)];
}
