/** Runs the npm scripts `policies`, `coverage`, and `bench`. */
import { processTerminal } from "../cli/commands/terminal.ts";
import { runTool } from "./measuring-tools.ts";

process.exitCode = await runTool(process.argv.slice(2), processTerminal());
