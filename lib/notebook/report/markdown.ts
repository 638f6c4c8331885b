/**
 * Renders a report's Markdown cells. It typesets math, inlines images, and collects headings for the table of
 * contents.
 */
import { readFileSync } from "node:fs";
import { extname, resolve, sep } from "node:path";
import { Marked, type Token, type TokenizerAndRendererExtension } from "marked";
import { typeset } from "../../charts/export/typeset.ts";
import { isFile } from "../../files/is-file.ts";
import { attempt } from "../../files/written-files.ts";
import { joined, type TextCell } from "../notebook-file.ts";
import { escapeStrayTags, sanitizeHtml } from "./sanitize-html.ts";

export interface Heading {
  readonly level: number;
  readonly id: string;
  /** The heading without markup. */
  readonly text: string;
}

/** Delimiters of the placeholders that protect formulas from the Markdown parser and the sanitizer. */
const OPEN = "\ue000";
const CLOSE = "\ue001";

/** Replaces `|` inside a formula during parsing, where it would otherwise end a table cell. */
const PIPE_PLACEHOLDER = "\ue002";
/** Matches a formula. It also matches escapes and code spans, so that a `$` inside them is skipped. */
const FORMULAS =
  /\\[\s\S]|(`+)[^\n]*?\1|\$\$(?:[^$\\`]|\\[\s\S])+\$\$|\$(?![\s$])(?:[^$\\`\n]|\\[^\n])*?(?:[^\s\\$`]|\\\S)\$(?!\d)/g;

/** Magic bytes of image formats. They take precedence over the file extension. */
const IMAGE_SIGNATURES: readonly (readonly [RegExp, string])[] = [
  [/^\x89PNG/, "image/png"],
  [/^\xff\xd8\xff/, "image/jpeg"],
  [/^GIF8/, "image/gif"],
  [/^RIFF[\s\S]{4}WEBP/, "image/webp"],
  [/^(?:\xef\xbb\xbf)?\s*<[\s\S]*?<?svg\b/, "image/svg+xml"],
];
/** Fallback MIME types by file extension. */
const IMAGE_EXTENSIONS: Readonly<Record<string, string>> = {
  ".png": "image/png",
  ".jpg": "image/jpeg",
  ".jpeg": "image/jpeg",
  ".gif": "image/gif",
  ".webp": "image/webp",
  ".svg": "image/svg+xml",
};

function pictureType(path: string, bytes: Buffer): string | undefined {
  const begin = bytes.toString("latin1", 0, 1000);
  return (
    IMAGE_SIGNATURES.find(([mark]) => mark.test(begin))?.[1] ?? IMAGE_EXTENSIONS[extname(path).toLowerCase()]
  );
}

/**
 * Returns the file names that a link may refer to: as written, percent-decoded, and without its query, each
 * also in Unicode NFC and NFD form.
 */
function spellings(href: string): string[] {
  const read = (text: string): string =>
    text.replace(/(?:%[0-9a-f]{2})+/gi, (codes) => {
      try {
        return decodeURIComponent(codes);
      } catch {
        return codes;
      }
    });
  const names = [href, read(href), read(href.replace(/[?#].*$/, ""))];
  return [...new Set(names.flatMap((name) => [name, name.normalize("NFC"), name.normalize("NFD")]))];
}

/** Matches a relative link to a notebook or a Markdown page. */
const SOURCE_LINK = /^(?![a-z]+:|\/\/)[^#?]*\.(?:ipynb|md)(?:[#?]|$)/i;

/** Renders the Markdown cells of one report and collects their headings. */
export class MarkdownRenderer {
  readonly headings: Heading[] = [];
  /** The paths of the files that it has embedded as pictures. */
  readonly pictures = new Set<string>();
  readonly #folder: string | undefined;
  readonly #formulas: { readonly tex: string; readonly display: boolean }[] = [];
  readonly #marked: Marked;
  #cell: TextCell | undefined;

  /**
   * @param folder base folder for relative image paths; without it, such images are dropped
   * @param sourceLinks how to show relative links to notebooks and Markdown pages. A page that is saved away from
   *   those files shows them as text.
   */
  constructor(folder?: string, sourceLinks: "links" | "text" = "links") {
    this.#folder = folder;
    this.#marked = new Marked({ gfm: true });
    const heading = this.#heading.bind(this);
    this.#marked.use({
      extensions: [this.#formulaBlock(), this.#formulaInline()],
      walkTokens: (token: Token) => {
        if (token.type === "image") token["href"] = this.#picture(String(token["href"]));
        if (token.type === "html")
          token["text"] = String(token["text"]).replace(
            /(<img\b[^>]*?\ssrc\s*=\s*)(["'])(.*?)\2/gi,
            (_, before: string, quote: string, href: string) =>
              `${before}${quote}${this.#picture(href)}${quote}`,
          );
      },
      renderer: {
        link({ href, tokens }) {
          return sourceLinks === "text" && SOURCE_LINK.test(href) ? this.parser.parseInline(tokens) : false;
        },
        heading({ tokens, depth }) {
          return heading(this.parser.parseInline(tokens), depth);
        },
      },
    });
  }

  render(cell: TextCell): string {
    this.#cell = cell;
    return this.renderText(joined(cell.source));
  }

  /** Renders Markdown text, such as a cell's output. */
  renderText(markdown: string): string {
    const source = markdown
      .replace(/[\ue000-\ue002]/g, "")
      .replace(FORMULAS, (found) =>
        found.startsWith("$") ? found.replace(/(?<!\\)\|/g, PIPE_PLACEHOLDER) : found,
      );
    return this.#withFormulas(sanitizeHtml(escapeStrayTags(this.#marked.parse(source, { async: false }))));
  }

  #heading(inner: string, level: number): string {
    const plain = this.#withFormulas(inner, "mathml")
      .replace(/<annotation[\s\S]*?<\/annotation>/g, "")
      .replace(/<[^>]*>/g, "")
      .trim();
    const slug = plain
      .toLowerCase()
      .replace(/&[a-z0-9#]+;/g, "")
      .replace(/[^\p{L}\p{N}]+/gu, "-")
      .replace(/^-|-$/g, "");
    let id = `section-${slug}`;
    for (let i = 2; this.headings.some((heading) => heading.id === id); i++) id = `section-${slug}-${i}`;
    this.headings.push({ level, id, text: plain });
    return `<h${level} id="${id}">${inner}</h${level}>\n`;
  }

  #withFormulas(html: string, output?: "mathml"): string {
    return html.replaceAll(PIPE_PLACEHOLDER, "|").replace(/\ue000(\d+)\ue001/g, (_, index: string) => {
      const formula = this.#formulas[Number(index)];
      return formula === undefined
        ? ""
        : typeset(formula.tex.replaceAll(PIPE_PLACEHOLDER, "|"), formula.display, output);
    });
  }

  #mark(tex: string, display: boolean): string {
    return `${OPEN}${this.#formulas.push({ tex, display }) - 1}${CLOSE}`;
  }

  /** Parses `$$ ... $$` or `\begin{align} ... \end{align}` as a block. */
  #formulaBlock(): TokenizerAndRendererExtension {
    const rule = /^ {0,3}(?:\$\$([\s\S]+?)\$\$|(\\begin\{([a-z]+\*?)\}[\s\S]+?\\end\{\3\}))[ \t]*(?:\n|$)/;
    return {
      name: "formulaBlock",
      level: "block",
      start: (source) => source.match(/^ {0,3}(?:\$\$|\\begin\{)/m)?.index,
      tokenizer: (source) => {
        const match = rule.exec(source);
        if (match === null) return undefined;
        return { type: "formulaBlock", raw: match[0], tex: (match[1] ?? match[2] ?? "").trim() };
      },
      renderer: (token) => `<div class="formula">${this.#mark(String(token["tex"]), true)}</div>\n`,
    };
  }

  /**
   * Parses `$...$` and `$$...$$` within a paragraph. It follows Pandoc's rules, so "$5 and $6" is not math,
   * and a formula never spans a code span.
   */
  #formulaInline(): TokenizerAndRendererExtension {
    const rule =
      /^(?:\$\$((?:[^$\\`]|\\[\s\S])+)\$\$|\$(?![\s$])((?:[^$\\`]|\\[\s\S])*?(?:[^\s\\$`]|\\\S))\$(?!\d))/;
    return {
      name: "formulaInline",
      level: "inline",
      start: (source) => {
        const at = source.indexOf("$");
        return at < 0 ? undefined : at;
      },
      tokenizer: (source) => {
        const match = rule.exec(source);
        if (match === null) return undefined;
        const display = match[1] !== undefined;
        return { type: "formulaInline", raw: match[0], tex: (match[1] ?? match[2] ?? "").trim(), display };
      },
      renderer: (token) => this.#mark(String(token["tex"]), token["display"] === true),
    };
  }

  /**
   * Converts an image reference to a data URL, from the cell's attachments or a file in the notebook's
   * folder.
   */
  #picture(href: string): string {
    const attached = /^attachment:(.+)$/.exec(href)?.[1];
    if (attached !== undefined) {
      const attachments = this.#cell?.attachments ?? {};
      const name = spellings(attached).find((spelling) => Object.hasOwn(attachments, spelling));
      const [mime, data] = Object.entries(name === undefined ? {} : attachments[name]!)[0] ?? [];
      return mime === undefined
        ? ""
        : `data:${mime};base64,${joined(data as string | string[]).replace(/\s/g, "")}`;
    }
    if (this.#folder === undefined) return href;
    const folder = resolve(this.#folder);
    for (const name of spellings(href)) {
      const path = resolve(folder, name);
      // Read only from inside the folder, so that an untrusted notebook cannot embed arbitrary files.
      if (!path.startsWith(folder + sep) || !isFile(path)) continue;
      const bytes = attempt(() => readFileSync(path));
      const mime = bytes && pictureType(path, bytes);
      if (!bytes || mime === undefined) continue;
      this.pictures.add(path);
      return `data:${mime};base64,${bytes.toString("base64")}`;
    }
    return /^[a-z]+:/i.test(href) ? href : "";
  }
}
