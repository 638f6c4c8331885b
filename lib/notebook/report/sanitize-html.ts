/**
 * Sanitizes notebook HTML for reports. Text and tables are kept, and anything that runs or loads content is
 * removed.
 *
 * parse5 reads the HTML as a browser would, so a stray tag cannot break the surrounding page. Only the elements and
 * attributes on an allowlist are written back.
 */
import { type DefaultTreeAdapterTypes as Html, parseFragment } from "parse5";
import { escapeHtml } from "../../core/html-text.ts";

const ELEMENTS = new Set(
  (
    "a abbr b blockquote br caption center cite code col colgroup dd del details dfn div dl dt em figcaption figure " +
    "h1 h2 h3 h4 h5 h6 hr i img ins kbd li mark ol p pre q s samp small span strong sub summary sup table tbody td " +
    "tfoot th thead time tr tt u ul var wbr"
  ).split(" "),
);
const VOID = new Set(["br", "col", "hr", "img", "wbr"]);
/** Elements that are removed along with their content, which is code, CSS, or an embedded document. */
const DROPPED = new Set(
  "script style iframe object template noscript noembed noframes svg math textarea select title xmp".split(
    " ",
  ),
);
const ATTRIBUTES = new Set(
  "abbr align alt class colspan data-value datetime dir height href id lang open rowspan scope span src start style title valign width".split(
    " ",
  ),
);

/** Browsers nest elements no deeper. The limit keeps the recursion below within the stack. */
const MAX_DEPTH = 512;

/** Elements that authors commonly leave unclosed, or close in a later cell. */
const LEFT_OPEN = new Set([...VOID, ..."center dd details div dt li p td th tr".split(" ")]);

/**
 * Escapes the words in angle brackets that a prose text means literally, as in `Promise<Object>` or `<file name>`.
 * They have no attribute with a value, and no closing tag.
 */
export function escapeStrayTags(html: string): string {
  const closed = new Set([...html.matchAll(/<\/([a-z][\w:-]*)/gi)].map(([, name]) => name.toLowerCase()));
  return html.replace(/<([a-z][\w:-]*)(?:[\s/][^<>=]*)?>/gi, (tag, name: string) =>
    closed.has(name.toLowerCase()) || LEFT_OPEN.has(name.toLowerCase()) ? tag : `&lt;${tag.slice(1, -1)}&gt;`,
  );
}

/** Removes all elements and attributes that are not on the allowlist, and balances the remaining tags. */
export const sanitizeHtml = (html: string): string => contentOf(parseFragment(html), 0);

function contentOf({ childNodes }: Html.ParentNode, depth: number): string {
  const parts = childNodes.map((node) => {
    if ("value" in node) return escapeHtml(node.value);
    if (!("tagName" in node) || DROPPED.has(node.tagName) || depth >= MAX_DEPTH) return "";
    const name = node.tagName;
    const content = contentOf(node, depth + 1);
    if (!ELEMENTS.has(name)) return content;
    return `<${name}${attributesOf(node)}>${VOID.has(name) ? "" : `${content}</${name}>`}`;
  });
  return parts.join("");
}

const attributesOf = ({ tagName, attrs }: Html.Element): string =>
  attrs
    .filter(({ name, value }) => ATTRIBUTES.has(name) && allowed(tagName, name, value))
    .map(({ name, value }) => {
      const leaves = name === "href" && !value.startsWith("#");
      return ` ${name}="${escapeHtml(value)}"${leaves ? ' rel="noopener noreferrer"' : ""}`;
    })
    .join("");

function allowed(element: string, name: string, value: string): boolean {
  switch (name) {
    case "href":
      return element === "a" && safeLink(value);
    case "src":
      // Allow only data URLs, because the page must work offline.
      return element === "img" && /^data:image\/(?:png|jpeg|gif|webp|svg\+xml)[;,]/i.test(value);
    case "style":
      return !/url\s*\(|expression|@import|position\s*:|[\\<]/i.test(value);
    case "id":
      return value.startsWith("section-");
    default:
      return true;
  }
}

/** Allows http, https, mailto, and relative links. */
const safeLink = (value: string): boolean => /^(?:https?:|mailto:|[^:/?#]*(?:[/?#]|$))/i.test(value);
