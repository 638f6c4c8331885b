/** Escapes plain text for Markdown, on one line. */
export const markdownText = (text: string): string =>
  text.replace(/[\\|*_`<$~]|\](?=\()|&(?=#?\w+;)/g, "\\$&").replace(/\s+/g, " ");
