/** Renders the text of a story (a guided example) above the chart, with a link to the next story. */
import { queryOf, STORIES, type Story } from "../explore/stories.ts";
import { element } from "./dom.ts";
import { exploreUrl } from "./hosting.ts";

const line = (...parts: readonly (Node | string)[]): HTMLElement =>
  element("p", { class: "story-line" }, ...parts);

/** Returns the story's text block, or null if the page has no story. */
export function storyText(story: Story | undefined): HTMLElement | null {
  if (story === undefined) return null;
  const next = STORIES[(STORIES.indexOf(story) + 1) % STORIES.length];
  const link = element("a", { href: exploreUrl(queryOf(next)) }, next.question);
  return element(
    "div",
    { class: "story" },
    line(story.idea),
    line(element("strong", {}, "Try it. "), story.attempt),
    line("Next: ", link),
  );
}
