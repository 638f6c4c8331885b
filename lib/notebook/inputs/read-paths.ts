/** Decides which strings of a call are paths of files that it reads. */
import { isAbsolute, join } from "node:path";
import type { Call } from "./code-calls.ts";
import { ANCHOR, type Text, UNKNOWN } from "./code-values.ts";

/** A string that a call reads as a path. */
export interface ReadPath {
  readonly text: string;
  /** False for a setting, which may also be a plain value such as `2 ms`. */
  readonly isCertain: boolean;
  /** The name of the setting or option. */
  readonly key?: string;
  /** True if the call may as well write the file, or ignore it. */
  readonly isDoubtful?: boolean;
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

/** The endings of the sources that another program runs or typesets. */
const SOURCE = /\.(?:tex|typ|py|r|jl|sh|gp|gnuplot|plt|[cm]?[jt]s)$/i;
/** The words after which a command names its output. */
const OUTPUT = /^(?:-o|--?out\S*|>>?)$/;

/** Returns the files that a command for another program names. Only its sources are known to be read. */
function commandPaths(texts: readonly Text[]): ReadPath[] {
  const folder = texts.find(({ keys }) => keys.join() === "cwd")?.text ?? ".";
  const [command = "", ...others] = texts.filter(({ keys }) => keys.length === 0).map(({ text }) => text);
  const all = [...command.split(/\s+/).map((word) => word.replace(/^["']|["']$/g, "")), ...others];
  const isTex = all.some((word) => /(?:latex|latexmk|tectonic)$/.test(word));
  return all.flatMap((word, i) => {
    if (word.includes(UNKNOWN) || word.startsWith("-") || OUTPUT.test(all[i - 1] ?? "")) return [];
    const name = isTex && !word.includes(".") ? `${word}.tex` : word;
    const text = isAbsolute(name) || name.startsWith(ANCHOR) ? name : join(folder, name);
    return looksLikePath(name) ? [{ text, isCertain: false, isDoubtful: !SOURCE.test(name) }] : [];
  });
}

/** Returns the paths that a call reads. Printing, comparing, or writing a path does not read it. */
export function readPaths({ module, name, args }: Call): ReadPath[] {
  const [first = [], second = []] = args;
  const direct = (texts: readonly Text[], isCertain: boolean): ReadPath[] =>
    texts.filter(({ keys }) => keys.length === 0).map(({ text }) => ({ text, isCertain }));
  if (module === "child_process") return commandPaths(args.flat());
  const opens = ["open", "openSync"].includes(name) && second.every(({ text }) => text.startsWith("r"));
  if (READERS.has(name) || (module.startsWith("fs") && opens))
    return [...direct(first, true), ...second.filter(({ keys }) => keys.length > 0).flatMap(settingPaths)];
  if (!["protolab", ""].includes(module) || VIEWS.has(name) || name.endsWith("Plot") || isBuiltIn(name))
    return [];
  if (module === "" && !METHODS.has(name)) return [];
  const named = args.flat().filter(({ text }) => looksLikePath(text));
  return [...direct(named, false), ...args.flat().flatMap(settingPaths)];
}
