/** Renders the text of a story (a guided example) above the chart, with a link to the next story. */
import { queryOf, STORIES, type Story } from "../explore/stories.ts";
import type { ExploreState } from "../explore/table.ts";
import { isWithin } from "../story-setup.ts";
import { element } from "./dom.ts";
import { exploreUrl } from "./hosting.ts";

const line = (...parts: readonly (Node | string)[]): HTMLElement =>
  element("p", { class: "story-line" }, ...parts);

export class StoryView {
  readonly box: HTMLElement;
  readonly #story: Story;
  readonly #attempt: HTMLElement;
  readonly #wayBack: HTMLElement;

  constructor(story: Story, state: ExploreState) {
    const next = STORIES[(STORIES.indexOf(story) + 1) % STORIES.length];
    const link = (to: Story, text: string): HTMLElement =>
      element("a", { href: exploreUrl(queryOf(to)) }, text);
    this.#story = story;
    this.#attempt = line(element("strong", {}, "Try it. "), story.attempt);
    this.#wayBack = line(
      element("strong", {}, "This text describes the story's own settings, not yours. "),
      link(story, "Restore them"),
    );
    const idea = element("p", { class: "story-line idea" }, story.idea);
    this.box = element(
      "div",
      { class: "story" },
      this.#wayBack,
      idea,
      this.#attempt,
      line("Next: ", link(next, next.question)),
    );
    this.follow(state);
  }

  /** Labels the text while the settings are neither the story's nor those of its experiment. */
  follow(state: ExploreState): void {
    const hasLeft = !isWithin(this.#story, state);
    this.box.classList.toggle("left", hasLeft);
    this.#wayBack.hidden = !hasLeft;
    this.#attempt.hidden = hasLeft;
  }
}
