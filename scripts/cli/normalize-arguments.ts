/**
 * Normalizes command lines so that users need not remember which arguments are settings and which are
 * options. A setting may be written as an option (`simulate raft --seed 7 --nodes 5`), and an option as a
 * setting (`sweep FILE.ts seed=7`).
 */

import type { Command } from "commander";
import { nearest, UsageError } from "../../lib/core/errors.ts";
import { SHARED_KEYS } from "../../lib/core/settings/shared-settings.ts";
import { meantOption } from "./commands/command-errors.ts";

/** Options that take a `key=value` setting as their argument. */
const SETTING_OPTIONS = ["--set", "--parameter"];

/** Returns the command-line arguments with every setting and option in the form that the command expects. */
export function asMeant(program: Command, words: readonly string[]): string[] {
  if (words[0] === "help" || words[0] === "-h") return [...words.slice(1), "--help"];
  if (words[0] === "version" || words[0] === "-v") return ["--version"];
  if (words[1] === "-h") return [words[0], "--help"];
  const command = program.commands.find((known) => known.name() === words[0]);
  if (command === undefined) return [...words];
  if (
    words[0] === "sweep" &&
    words.length > 2 &&
    words.slice(1, 3).every((word) => /^[a-z][\w-]*$/.test(word))
  )
    throw new UsageError(
      `sweep: join several systems with a comma, as in: sweep ${words[1]},${words[2]} --over nodes=3,5`,
    );
  const options = new Map(command.options.map((option) => [option.long ?? option.flags, option]));
  // Without --over or --design, sweep runs a study file, which takes no settings.
  const takesSettings = words[0] !== "sweep" || words.some((word) => /^--(?:over|design)/.test(word));
  const settingOption = takesSettings ? SETTING_OPTIONS.find((name) => options.has(name)) : undefined;
  const normalized = [words[0]];
  for (let i = 1; i < words.length; i++) {
    const word = words[i];
    if (word === "--") return [...normalized, ...words.slice(i)];
    const [, name, value] = /^(--[\w-]+)(?:=(.*))?$/s.exec(word) ?? [];
    const next: string | undefined = words[i + 1];
    if (name === undefined)
      normalized.push(...(settingOption === undefined ? asOption(word, options) : [word]));
    else if (options.has(name) && !(settingOption !== undefined && isBurstLength(name, value ?? next))) {
      normalized.push(word);
      // Pass an option's value through unchanged, even if it looks like a setting.
      const takesNext = value === undefined && options.get(name)?.required === true;
      if (takesNext && next !== undefined) normalized.push(words[++i]);
    } else if (!takesSettings && (SHARED_KEYS as readonly string[]).includes(keyOf(name)))
      throw new UsageError(
        `sweep: unknown option "${name}"; use --over ${keyOf(name)}=${value ?? next ?? "VALUES"}`,
      );
    else if (settingOption === undefined || !isSetting(name, [...options.keys(), "--help"]))
      normalized.push(word);
    else if (/^--metrics?$/.test(name) && settingOption === "--set" && (value ?? next) !== undefined)
      normalized.push(settingOption, `measure=${value ?? words[++i]}`);
    else if (value !== undefined) normalized.push(settingOption, `${keyOf(name)}=${value}`);
    else if (next !== undefined && !next.startsWith("--"))
      normalized.push(settingOption, `${keyOf(name)}=${words[++i]}`);
    else throw new UsageError(`${words[0]}: ${word} needs a value`);
  }
  return normalized;
}

/** Whether `--on` has a time as its value. It then means the setting of on-off arrivals instead of a backend. */
const isBurstLength = (name: string, value = ""): boolean => name === "--on" && /^[\d.]/.test(value);

/** Converts an option name to a setting key: `--read-share` becomes `readShare`. */
const keyOf = (name: string): string =>
  name.slice(2).replace(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());

/**
 * Returns whether an unknown option should be treated as a setting. Returns false for a likely typo of a real
 * option, such as `--josn`.
 */
function isSetting(name: string, options: readonly string[]): boolean {
  if (name === "--help") return false;
  // An option of the command itself gets here only if its value shows that it is a setting.
  if (options.includes(name)) return true;
  // A notebook may give its parameters any name.
  if (options.includes("--set") && meantOption(name, options) !== undefined) return false;
  return (SHARED_KEYS as readonly string[]).includes(keyOf(name)) || nearest(name, options) === undefined;
}

/** Converts `seed=7` to `--seed 7` if the command has a `--seed` option. Other arguments are unchanged. */
function asOption(word: string, options: ReadonlyMap<string, unknown>): string[] {
  const equals = word.indexOf("=");
  const name = `--${word.slice(0, Math.max(0, equals))}`;
  return options.has(name) ? [name, word.slice(equals + 1)] : [word];
}

/** Returns the subject of a request for help, such as `raft --help`, unless it is a command. */
export function helpTopic({ commands }: Command, [first, ...others]: readonly string[]): string | undefined {
  const isKnown = first.startsWith("-") || first === "help" || commands.some((one) => one.name() === first);
  return !isKnown && others.includes("--help") ? first : undefined;
}
