/** Converts Commander's parse errors to Protolab's error format. */
import type { Command, CommanderError } from "commander";
import { UsageError, unknownName } from "../../lib/core/errors.ts";

/**
 * Returns a UsageError for an invalid command line. Other errors, including the exit after `--help`, pass
 * through.
 */
export function toUsageError(command: Command, error: CommanderError): Error {
  const where = command.parent === null ? "command line" : command.name();
  const quoted = /'([^']*)'/.exec(error.message)?.[1] ?? "";
  switch (error.code) {
    case "commander.unknownCommand":
      return unknownName(
        where,
        "command",
        quoted,
        command.commands.map((c) => c.name()),
      );
    case "commander.unknownOption":
      return unknownName(where, "option", quoted, [
        ...command.options.map((o) => o.long ?? o.flags),
        "--help",
      ]);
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
