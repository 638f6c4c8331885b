/** Checks the public API and the manual's code with the kernel's older compiler, for `npm run check`. */
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { codePath } from "../../../lib/files/package-paths.ts";
import { checkUnderKernelCompiler } from "../../../lib/notebook/compiler/check.fixture.ts";
import { snippets } from "../../tools/docs/snippets.ts";

const library = codePath("lib/");
const folder = realpathSync(mkdtempSync(join(tmpdir(), "protolab-check-")));
process.once("exit", () => rmSync(folder, { recursive: true }));

/**
 * Writes the manual's code blocks to files that can import `protolab`. `scripts/tools/docs/manual.campaign.test.ts`
 * runs them.
 */
function manualBlocks(): string[] {
  mkdirSync(join(folder, "node_modules"));
  symlinkSync(library, join(folder, "node_modules", "protolab"), "junction");
  // The manual assumes that `npx protolab new my-study` has been run.
  cpSync(join(library, "../scripts/cli/new-project"), join(folder, "my-study"), { recursive: true });
  return snippets()
    .filter(({ language }) => language === "ts")
    .map(({ where, code }, i) => {
      // A block that begins with `// NAME.ts` may be imported by the later blocks of its page.
      const page = join(folder, where.split(":")[0]);
      if (!existsSync(page)) cpSync(join(folder, "my-study"), join(page, "my-study"), { recursive: true });
      const path = join(page, /^\/\/ ([\w-]+\.m?ts)\s/.exec(code)?.[1] ?? `manual-${i}.ts`);
      writeFileSync(path, code);
      return path;
    });
}

const blocks = manualBlocks();
if (blocks.length === 0) throw new Error("check: found no code in the manual");
const found = checkUnderKernelCompiler([join(library, "index.ts"), ...blocks]);
for (const { file, line, message } of found)
  console.error(`${file}:${line}: the kernel's compiler: ${message}`);
process.exitCode = found.length === 0 ? 0 : 1;
