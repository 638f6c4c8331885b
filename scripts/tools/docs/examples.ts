/**
 * Finds a page's runnable examples, and the sections after them that show their output and pictures.
 *
 * Running an example takes seconds, so each section stores a fingerprint of the code that produced it.
 */
import { createHash } from "node:crypto";
import { basename } from "node:path";
import { commandLines, isSlowScript, type Snippet, snippetsOf } from "./snippets.ts";

/** A picture that an example writes and the page shows. */
export interface Picture {
  /** Path that the example writes. */
  readonly source: string;
  /** Path of the committed copy, from the project root. */
  readonly path: string;
  readonly alt: string;
}

/** A generated section that shows an example's output or one of its pictures. */
export interface Section {
  /** Offsets in the page of the text between the section's two comments. */
  readonly start: number;
  readonly end: number;
  readonly text: string;
  /** Null if the section shows the output. */
  readonly picture: Picture | null;
  /** Whether the page says, on the line before the section, that it shows a warning on purpose. */
  readonly mayWarn: boolean;
}

/** An `sh` or `ts` block. */
export interface Example extends Snippet {
  /** Name under which a `ts` block is saved, from its first line `// NAME.ts`. */
  readonly file: string | null;
  /** Earlier examples of the page that may write files that this one names, directly or indirectly, in page order. */
  readonly needs: readonly Example[];
  readonly sections: readonly Section[];
  /** Whether the block is only saved, because a later block runs or imports it. */
  readonly onlySaved: boolean;
  readonly slow: boolean;
}

export const PICTURES = "docs/pictures";

const ON_PURPOSE = "<!-- warns on purpose -->";
const SECTION = /(<!-- npm run docs: (output|picture .*?) -->\n)(.*?)<!-- end -->/gs;
const FILE_NAME = /^\/\/ ([\w-]+\.m?ts)(?=\s)/;
const PATH = /\breport\/[\w-]+|[\w-]+\.(?:m?ts|csv|tsv|jsonl?|parquet|ipynb|txt|ya?ml|zip)\b/g;

/** Returns the files and folders that a block names. */
function pathsIn(code: string): string[] {
  const projects = [...code.matchAll(/protolab new ([\w-]+)/g)].map(([, name]) => `${name}/`);
  return [...(code.match(PATH) ?? []), ...projects];
}

/** Returns the files and folders that an example may write. It only reads those that an earlier block saved. */
const mayWrite = ({ code, file, needs }: Example): string[] =>
  pathsIn(code).filter((name) => name === file || !needs.some((need) => need.file === name));

function pictureOf(page: string, name: string): Picture {
  const [, source, alt] = /^picture (\S+\.(?:svg|png)) \| (.+)$/.exec(name) ?? [];
  if (source === undefined)
    throw new Error(`${page}: a picture must be "picture FILE.svg | alt text", got "${name}"`);
  const file = source.replace(/^report\//, "").replaceAll("/", "-");
  return { source, alt, path: `${PICTURES}/${basename(page, ".md").toLowerCase()}-${file}` };
}

/** Returns a page's examples. A section belongs to the last example before it. */
export function examplesOf(path: string, page: string): Example[] {
  const blocks = snippetsOf(path, page).filter(({ language }) => language === "sh" || language === "ts");
  const sections = [...page.matchAll(SECTION)].map(({ 1: opening, 2: name, 3: text, index }): Section => {
    if (blocks.length === 0 || index < blocks[0].offset)
      throw new Error(`${path}: the section "${name}" must come after an sh or ts block`);
    const start = index + opening.length;
    return {
      start,
      end: start + text.length,
      text,
      picture: name === "output" ? null : pictureOf(path, name),
      mayWarn: page.endsWith(`${ON_PURPOSE}\n`, index),
    };
  });
  const examples: Example[] = [];
  for (const [i, block] of blocks.entries()) {
    const next = blocks[i + 1]?.offset ?? page.length;
    const own = sections.filter(({ start }) => start > block.offset && start <= next);
    const file = block.language === "ts" ? (FILE_NAME.exec(block.code)?.[1] ?? null) : null;
    const direct = examples.filter((earlier) => mayWrite(earlier).some((name) => block.code.includes(name)));
    const needs = examples.filter((one) =>
      direct.some((other) => other === one || other.needs.includes(one)),
    );
    const usedLater = file !== null && blocks.slice(i + 1).some(({ code }) => code.includes(file));
    const marked =
      block.language === "ts" ? isSlowScript(block) : commandLines(block).some(({ long }) => long);
    const onlySaved = usedLater && own.length === 0;
    const slow = marked || needs.some((need) => need.slow);
    examples.push({ ...block, file, needs, sections: own, onlySaved, slow });
  }
  return examples;
}

/** Rejects an output or an SVG that shows a warning, unless its section is marked as intended. */
export function refuseWarning(
  { where }: Pick<Example, "where">,
  { mayWarn, picture }: Section,
  shown: string,
): void {
  const warns = picture === null ? /^Warning: /m.test(shown) : shown.includes('class="warning"');
  if (warns && !mayWarn)
    throw new Error(
      `${where}: ${picture?.source ?? "the output"} shows a warning; fix the example, or put ${ON_PURPOSE} before the section`,
    );
}

/** Returns the comment that records which code produced an example's sections. */
export function fingerprint({ code, needs }: Example): string {
  const all = JSON.stringify([...needs.map((need) => need.code), code]);
  return `<!-- fingerprint ${createHash("sha256").update(all).digest("hex").slice(0, 10)} -->`;
}

/** Returns the text of a section of the page at `path`, given what the example printed. */
export function sectionText(path: string, example: Example, { picture }: Section, printed: string): string {
  const up = "../".repeat(path.split("/").length - 1);
  const body =
    picture === null
      ? `\`\`\`text\n${printed.replace(/ +$/gm, "").replace(/^\n+|\n+$/g, "")}\n\`\`\``
      : `![${picture.alt}](${`${up}${picture.path}`.replace("../docs/", "")})`;
  return `${fingerprint(example)}\n\n${body}\n\n`;
}

/** Returns whether the example, a block that it needs, or a picture's description changed since its last run. */
export function isStale(path: string, example: Example): boolean {
  return example.sections.some((section) =>
    section.picture === null
      ? !section.text.startsWith(fingerprint(example))
      : section.text !== sectionText(path, example, section, ""),
  );
}

/** Returns the chosen examples and those that they need, in page order. */
export const withNeeds = (all: readonly Example[], chosen: readonly Example[]): Example[] =>
  all.filter((one) => chosen.some((other) => other === one || other.needs.includes(one)));
