/** Converts Commander's parse errors to Protolab's error format. */
import type { Command, CommanderError } from "commander";
import { UsageError, unknownName } from "../../lib/core/errors.ts";

/** The words that newcomers try for each command. */
const COMMAND_GUESSES: Readonly<Record<string, RegExp>> = {
  "protocols, products, or models": /^(?:list|ls|systems|search|show|info|describe)$/,
  "simulate, or notebook for a notebook": /^(?:run|sim|exec|benchmark)$/,
  "kernel install": /^(?:jupyter(?:-?lab)?|install)$/,
  "sweep with --out FOLDER": /^(?:plot|chart|graph)$/,
  "sweep or difference": /^(?:compare|diff|vs)$/,
  lab: /^(?:ui|gui|serve|open|start|explore|docs|examples|tutorial)$/,
  new: /^(?:init|create)$/,
  check: /^(?:test|fuzz|verify)$/,
};

/** Whether an unknown option stands for `--out`, and the command has that option. */
export const meansOut = (name: string, options: readonly string[]): boolean =>
  options.includes("--out") && /^(?:-o|--(?:plot|chart|figure|csv|pdf|png|svg|save|export))$/.test(name);

/**
 * Returns a UsageError for an invalid command line. Other errors, including the exit after `--help`, pass
 * through.
 */
export function toUsageError(command: Command, error: CommanderError): Error {
  const where = command.parent === null ? "command line" : command.name();
  const quoted = /'([^']*)'/.exec(error.message)?.[1] ?? "";
  const options = command.options.map((o) => o.long ?? o.flags);
  const guessed = Object.keys(COMMAND_GUESSES).find((name) => COMMAND_GUESSES[name].test(quoted));
  switch (error.code) {
    case "commander.unknownCommand":
      if (guessed !== undefined && command.parent === null)
        return new UsageError(
          `${where}: unknown command "${quoted}"; use ${guessed} (see: npx protolab help)`,
        );
      return unknownName(
        where,
        "command",
        quoted,
        command.commands.map((c) => c.name()),
      );
    case "commander.unknownOption":
      if (meansOut(quoted, options))
        return new UsageError(`${where}: unknown option "${quoted}"; use --out to write files`);
      return unknownName(where, "option", quoted, [...options, "--help"]);
    case "commander.missingArgument":
    case "commander.missingMandatoryOptionValue":
      return new UsageError(
        `${where}: ${quoted.split(" ")[0]} is missing (see: npx protolab ${where} --help)`,
      );
    case "commander.optionMissingArgument":
      return new UsageError(`${where}: ${quoted} needs a value`);
    case "commander.excessArguments":
      return new UsageError(`${where}: ${error.message.replace(/^error: /, "").replace(/\.$/, "")}`);
    default:
      return error;
  }
}
