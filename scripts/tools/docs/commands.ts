/** Generates the command reference in `docs/reference/commands.md`. */
import type { Command } from "commander";
import { buildProgram } from "../../cli/cli.ts";
import { jsonHelp } from "../../cli/commands/json-shapes.ts";
import { recordingTerminal } from "../../cli/commands/recording-terminal.ts";
import { code, plain, table } from "./markdown.ts";
import { StatedOnce } from "./stated-once.ts";

/** Returns every command, with each command group replaced by its subcommands. */
function commands(): Command[] {
  const program = buildProgram(recordingTerminal(), () => {});
  return program.commands.flatMap((command) =>
    command.commands.length === 0 ? [command] : [...command.commands],
  );
}

const nameOf = (command: Command): string =>
  command.parent?.parent ? `${command.parent.name()} ${command.name()}` : command.name();

/** Generates a summary table with one row per command. */
export function commandList(): string {
  const rows = commands().map((command) => [linkTo(nameOf(command)), plain(command.description())]);
  return table(["command", "description"], rows);
}

/** Generates a section for each command, with its arguments, flags, defaults, and JSON fields. */
export function commandSections(): string {
  const once = new StatedOnce();
  return commands()
    .map((command) => section(command, once))
    .join("\n\n");
}

const linkTo = (name: string): string => `[${code(name)}](#${name.replaceAll(" ", "-")})`;

function section(command: Command, once: StatedOnce): string {
  const name = nameOf(command);
  const words = command.registeredArguments.map((argument) => {
    const shown = argument.name() + (argument.variadic ? "..." : "");
    return argument.required ? `<${shown}>` : `[${shown}]`;
  });
  const flags = command.options
    .filter(({ hidden }) => !hidden)
    .map(({ flags: text, defaultValue, description }) => [
      code(text),
      code(Array.isArray(defaultValue) || defaultValue === undefined ? "" : `${defaultValue}`),
      plain(description),
    ]);
  const json = jsonHelp(name).trim();
  const [first = name] = commands()
    .map(nameOf)
    .filter((other) => jsonHelp(other).trim() === json);
  const shape =
    first === name ? `\`\`\`text\n${json}\n\`\`\`` : `The JSON output is that of ${linkTo(first)}.`;
  return [
    `### ${name}`,
    `${code(["protolab", name, ...words].join(" "))}: ${plain(command.description())}.`,
    ...once.blocks(linkTo(name), "Flags", ["flag", "default", "meaning"], flags),
    ...(json === "" ? [] : [shape]),
  ].join("\n\n");
}
