/** Converts Commander's parse errors to Protolab's error format. */
import type { Command, CommanderError } from "commander";
import { UsageError, unknownName } from "../../../lib/core/errors.ts";

/** The words that newcomers try for each command. */
const COMMAND_GUESSES: Readonly<Record<string, RegExp>> = {
  "protocols, products, or models": /^(?:list|ls|systems|search|show|info|describe)$/,
  "simulate, or notebook for a notebook": /^(?:run|sim|exec|benchmark)$/,
  "simulate SYSTEM or sweep SYSTEM": /^(?:raft|[a-z-]*paxos|zab|pbft|chain|etcd|kafka)$/,
  "kernel install": /^(?:jupyter(?:-?lab)?|install)$/,
  "sweep with --out FOLDER": /^(?:plot|chart|graph)$/,
  "sweep or difference": /^(?:compare|diff|vs)$/,
  lab: /^(?:ui|gui|serve|open|start|explore|docs|manual|examples|notebooks|gallery|tutorial)$/,
  "notebook NAME -p KEY=VALUE, which lists the parameters if one is unknown": /^param(?:eter)?s$/,
  "sweep or simulate with measure=capacity": /^(?:capacity|saturat(?:e|ion)|(?:max-?|peak-?)?[tT]hroughput)$/,
  "simulate --help, which lists the settings": /^(?:settings?|testbeds?|faults?|metrics?|measures?)$/,
  new: /^(?:init|create)$/,
  check: /^(?:test|fuzz|verify)$/,
};

const OUTPUT_GUESSES =
  /^(?:-o|--(?:out(?:put)?(?:-?(?:dir|file|folder))?|plot|chart|figure|csv|pdf|png|svg|save|export))$/;

/** The words that newcomers try for each option. */
const OPTION_GUESSES: Readonly<Record<string, RegExp>> = {
  "--out to write files": OUTPUT_GUESSES,
  "--json, or sweep with --out FOLDER to write files": OUTPUT_GUESSES,
  "--over KEY=VALUES": /^--(?:vary|sweep)$/,
  '--fault, such as --fault "crash node=leader at=5s"': /^--(?:crash|kill)$/,
  "--json": /^--format$/,
  "--set nodes=COUNT": /^-n$/,
};

/** Advice for a command without arguments, if its name suggests another task. */
const OTHER_TASKS: Readonly<Record<string, string>> = {
  notebook: "; to open or create a notebook, use lab, or kernel install for Jupyter and VS Code",
};

/** Returns advice for an unknown option, if the command has the option that it stands for. */
export const meantOption = (name: string, options: readonly string[]): string | undefined =>
  Object.keys(OPTION_GUESSES).find(
    (advice) => OPTION_GUESSES[advice].test(name) && options.includes(advice.split(/[ ,]/)[0]),
  );

/**
 * Returns a UsageError for an invalid command line. Other errors, including the exit after `--help`, pass
 * through.
 */
export function toUsageError(command: Command, error: CommanderError): Error {
  const where = command.parent === null ? "command line" : command.name();
  const quoted = /'([^']*)'/.exec(error.message)?.[1] ?? "";
  const options = command.options.map((o) => o.long ?? o.flags);
  const guessed = Object.keys(COMMAND_GUESSES).find((name) => COMMAND_GUESSES[name].test(quoted));
  const meant = meantOption(quoted, options);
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
      if (meant !== undefined) return new UsageError(`${where}: unknown option "${quoted}"; use ${meant}`);
      return unknownName(where, "option", quoted, [...options, "--help"]);
    case "commander.missingArgument":
    case "commander.missingMandatoryOptionValue":
      return new UsageError(
        `${where}: ${quoted.split(" ")[0]} is missing (see: npx protolab ${where} --help)${OTHER_TASKS[where] ?? ""}`,
      );
    case "commander.optionMissingArgument":
      return new UsageError(`${where}: ${quoted} needs a value`);
    case "commander.excessArguments":
      return new UsageError(`${where}: ${error.message.replace(/^error: /, "").replace(/\.$/, "")}`);
    default:
      return error;
  }
}
