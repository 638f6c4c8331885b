/**
 * `protolab mcp`: serves commands as Model Context Protocol tools over standard input and output.
 *
 * Each tool runs one command line and returns its output, followed by the command that repeats it. Every
 * argument must match the tool's schema and pass `gate.ts` first. The server saves results only in the folder
 * that the user names.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import type {
  CallToolResult,
  McpServer,
  ServerContext,
  StandardSchemaWithJSON,
} from "@modelcontextprotocol/server";
import type { ErrorObject } from "ajv";
import { DataError, show } from "../../../lib/core/errors.ts";
import { checkNumber } from "../../../lib/core/settings/parameters.ts";
import { parseQuantity } from "../../../lib/core/units.ts";
import { lastingPath } from "../../../lib/notebook/kernel/spec.ts";
import { protolabVersion } from "../../../lib/views/export/version.ts";
import { PROGRAM } from "../commands/program-path.ts";
import type { Terminal } from "../commands/terminal.ts";
import { type AllowedFiles, type Arguments, admit, loadAllowed } from "./gate.ts";
import { type Argument, explain, schemaOf } from "./schema.ts";
import { type CommandOutput, CommandThreads, isCommandThread, serveCommands } from "./threads.ts";
import { TOOLS, type Tool } from "./tools.ts";

export interface McpFlags {
  readonly folder?: string;
  readonly allow: readonly string[];
  readonly timeLimit?: string;
  readonly printConfig?: boolean;
}

/** The permissions that the user granted at startup. */
interface Permissions {
  /** Folder in which results may be saved. */
  readonly folder?: string | undefined;
  readonly files?: AllowedFiles;
  /** Longest duration of a call, in seconds. Defaults to no limit. */
  readonly timeLimit?: number;
}

const DEFAULT_TIME_LIMIT = "5 min";
/** Milliseconds between progress notifications. */
const PROGRESS_INTERVAL = 500;

type Sdk = typeof import("@modelcontextprotocol/server") &
  typeof import("@modelcontextprotocol/server/stdio") &
  typeof import("@modelcontextprotocol/server/validators/ajv");

function loadSdk(): Sdk {
  const require = createRequire(import.meta.url);
  try {
    return {
      ...require("@modelcontextprotocol/server"),
      ...require("@modelcontextprotocol/server/stdio"),
      ...require("@modelcontextprotocol/server/validators/ajv"),
    };
  } catch (error) {
    if (!String((error as { readonly code?: string }).code).includes("NOT_FOUND")) throw error;
    throw new DataError("mcp: the MCP SDK is missing; run npm install @modelcontextprotocol/server");
  }
}

/** Quotes a word for a POSIX shell. */
const quoted = (word: string): string =>
  /^[\w./:=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;

/**
 * The command that starts Protolab, for use in the commands that are suggested to the assistant. It uses an
 * absolute path because the assistant may run it in any folder, where npx would install an unrelated package.
 */
const LAUNCHER = `node ${quoted(PROGRAM)}`;

const repeatLine = (words: readonly string[]): string => `Repeat: ${LAUNCHER} ${words.map(quoted).join(" ")}`;

const SAVE_AS: Argument = {
  kind: "text",
  description: "also save the result under this name in the user's folder, such as servers-for-black-friday",
};

/** Adds the `save_as` argument to a tool if the user named a folder. */
const withSaving = (tool: Tool, folder: string | undefined): Tool =>
  folder === undefined ? tool : { ...tool, properties: { ...tool.properties, save_as: SAVE_AS } };

/** Validates the name of a saved result. The name must not contain a path. */
function fileName(tool: string, name: unknown): string {
  if (typeof name === "string" && /^\w[\w-]{0,99}$/.test(name)) return name;
  throw new DataError(`${tool}: save_as must contain only letters, digits, - and _, got ${show(name)}`);
}

/** Writes a new file and returns its path. Appends a number to the name if the name is taken. */
function save(folder: string, name: string, text: string): string {
  for (let number = 1; ; number++) {
    const path = join(folder, `${name}${number === 1 ? "" : `-${number}`}.txt`);
    try {
      writeFileSync(path, `${text}\n`, { flag: "wx" });
      return path;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
  }
}

/** Runs a command until the command finishes, the client cancels the call, or the time limit is reached. */
async function runCommand(
  threads: CommandThreads,
  words: readonly string[],
  { mcpReq: request }: ServerContext,
  timeLimit: number | undefined,
): Promise<CommandOutput> {
  const stop = new AbortController();
  const cancel = (): void => stop.abort(new Error("mcp: the call was canceled"));
  if (request.signal.aborted) cancel();
  request.signal.addEventListener("abort", cancel);
  const timeOut = (): void => {
    const advice = "Request less work, run the command in a shell, or have the user raise --time-limit.";
    stop.abort(
      new Error(`mcp: stopped at the time limit of ${timeLimit} s. ${advice}\n\n${repeatLine(words)}`),
    );
  };
  const deadline = timeLimit === undefined ? undefined : setTimeout(timeOut, 1000 * timeLimit);
  const progressToken = request._meta?.progressToken;
  const start = performance.now();
  let message = "running";
  // MCP requires progress to increase with every notification. A command's estimate of the fraction completed
  // can decrease, so report elapsed seconds instead.
  const ticker = setInterval(() => {
    if (progressToken === undefined) return;
    const progress = Math.round(performance.now() - start) / 1000;
    request
      .notify({ method: "notifications/progress", params: { progressToken, progress, message } })
      .catch(cancel);
  }, PROGRESS_INTERVAL);
  try {
    return await threads.run(words, stop.signal, (line) => {
      message = line;
    });
  } finally {
    clearTimeout(deadline);
    clearInterval(ticker);
  }
}

/** Runs a tool whose arguments match its schema. The SDK turns a thrown error into a result with `isError`. */
async function callTool(
  name: string,
  untrusted: Arguments,
  run: (words: readonly string[]) => Promise<CommandOutput>,
  { folder, files = new Map() }: Permissions,
): Promise<CallToolResult> {
  const result = (text: string, isError: boolean): CallToolResult => ({
    content: [{ type: "text", text }],
    isError,
  });
  const given = admit(name, withSaving(TOOLS[name], folder), untrusted, files);
  const file = given["save_as"] === undefined ? undefined : fileName(name, given["save_as"]);
  const words = TOOLS[name].words(given, folder);
  const output = await run(words);
  const [out, err] = [output.out, output.err].map((text) =>
    text.trim().replaceAll("npx protolab", () => LAUNCHER),
  );
  if (output.code !== 0 && out === "") return result(err, true);
  const text = `${out}\n\n${repeatLine(words)}`;
  if (folder === undefined || file === undefined) return result(text, false);
  return result(`${text}\nSaved: ${save(folder, file, text)}`, false);
}

/**
 * Pairs a tool's schema with a validator. The SDK's default validator does not name an unknown argument, so
 * this one formats Ajv's errors itself. A null argument counts as omitted.
 */
function inputSchema(
  sdk: Sdk,
  ajv: InstanceType<Sdk["Ajv"]>,
  tool: Tool,
  files: AllowedFiles,
): StandardSchemaWithJSON<Arguments> {
  return sdk.fromJsonSchema<Arguments>(schemaOf(tool, [...files.keys()]), {
    getValidator:
      <T>(schema: object) =>
      (input: unknown) => {
        // Ajv caches the compiled schema.
        const validate = ajv.compile(schema);
        const data = Object.fromEntries(
          Object.entries(input as Arguments).filter(([, value]) => value != null),
        );
        if (validate(data)) return { valid: true, data: data as T, errorMessage: undefined };
        const [error] = validate.errors as ErrorObject[];
        return { valid: false, data: undefined, errorMessage: explain(error, tool) };
      },
  });
}

/**
 * Creates an MCP server with all tools. The caller connects the server to a transport. Closing the server
 * stops all running calls.
 */
export function mcpServer(permissions: Permissions = {}, sdk: Sdk = loadSdk()): McpServer {
  const { folder, files = new Map(), timeLimit } = permissions;
  const about = { name: "protolab", version: protolabVersion() };
  const server = new sdk.McpServer(about, { capabilities: { tools: { listChanged: false } } });
  const threads = new CommandThreads([...files.values()]);
  server.server.onclose = () => threads.close();
  const ajv = new sdk.Ajv({ strict: false, validateSchema: false, verbose: true });
  for (const [name, tool] of Object.entries(TOOLS)) {
    const definition = {
      description: tool.description,
      annotations: { readOnlyHint: folder === undefined, destructiveHint: false },
      inputSchema: inputSchema(sdk, ajv, withSaving(tool, folder), files),
    };
    server.registerTool(name, definition, (given, context) =>
      callTool(name, given, (words) => runCommand(threads, words, context, timeLimit), permissions),
    );
  }
  return server;
}

/** Builds a client configuration. Paths are absolute because clients start servers in any folder. */
function clientConfig(
  folder: string | undefined,
  files: AllowedFiles,
  timeLimit: string | undefined,
): object {
  const args = [
    PROGRAM,
    "mcp",
    ...(folder === undefined ? [] : ["--folder", folder]),
    ...[...files.values()].flatMap((path) => ["--allow", path]),
    ...(timeLimit === undefined ? [] : ["--time-limit", timeLimit]),
  ];
  return { mcpServers: { protolab: { command: lastingPath(process.execPath), args } } };
}

/** Parses `--time-limit` into seconds. The maximum is one day, well within the range of `setTimeout`. */
function readTimeLimit(text: string): number {
  const rule = { dimension: "time", above: 0, max: 86_400 } as const;
  return checkNumber("mcp", "--time-limit", parseQuantity("mcp: --time-limit", text, "time"), rule);
}

/** Serves until the assistant closes the connection, or prints the client configuration. */
export async function mcp(terminal: Terminal, flags: McpFlags): Promise<number> {
  if (isCommandThread()) return serveCommands(flags.allow);
  const timeLimit = readTimeLimit(flags.timeLimit ?? DEFAULT_TIME_LIMIT);
  const sdk = loadSdk();
  const folder = flags.folder === undefined ? undefined : resolve(flags.folder);
  const files = await loadAllowed(flags.allow);
  if (flags.printConfig) {
    terminal.out(`${JSON.stringify(clientConfig(folder, files, flags.timeLimit), null, 2)}\n`);
    return 0;
  }
  if (folder !== undefined) mkdirSync(folder, { recursive: true });
  const transport = new sdk.StdioServerTransport();
  const connection = sdk.serveStdio(() => mcpServer({ folder, files, timeLimit }, sdk), {
    transport,
    onerror: (error) => terminal.err(`protolab: mcp: ${error.message}\n`),
  });
  await new Promise<void>((end) => {
    // The transport closes at the end of input, and after a message of more than 10 MiB.
    const { onclose } = transport;
    transport.onclose = () => {
      onclose?.();
      end();
    };
    terminal.signal.addEventListener("abort", () => end(), { once: true });
  });
  await connection.close();
  return 0;
}
