/**
 * Finds what makes a page hard to read or to touch. All functions but `layoutFaults` run in the browser, so they can use
 * only each other and `limits`.
 */

import type { Page } from "playwright-core";

export interface LayoutFault {
  kind: "overlap" | "cut text" | "wide page" | "wrapped header" | "small target";
  /** A short selector, which is the same for all rows of a list. */
  where: string;
  /** The text or the size. */
  detail: string;
}

interface Box {
  left: number;
  top: number;
  right: number;
  bottom: number;
}

/** One line of a text, or a control. */
interface Piece {
  element: Element;
  node: Node;
  box: Box;
}

const limits = {
  tolerancePx: 1.5,
  oneRowHeaderFromPx: 1280,
  touchTargetPx: 40,
  /** A title further up describes something else than the cut text. */
  titleAncestorsMax: 3,
};

/** The faults of the page as it is shown now, one for each kind and place. Touch targets count only with `pointer: coarse`. */
export function layoutFaults(page: Page): Promise<LayoutFault[]> {
  const checks = [overlaps, cutTexts, widePage, wrappedHeader, smallTargets];
  const helpers = [
    isShown,
    isForScreenReaders,
    shownPieces,
    clipsOf,
    visiblePart,
    layerOf,
    isInSentence,
    nameOf,
    textOf,
  ];
  return page.evaluate(`(() => {
    const limits = ${JSON.stringify(limits)};
    const knownClips = new Map();
    ${helpers.join("\n")}
    const pieces = shownPieces();
    const faults = [${checks.join(",")}].flatMap((check) => check(pieces));
    return [...new Map(faults.map((fault) => [fault.kind + fault.where, fault])).values()];
  })()`);
}

function overlaps(pieces: Piece[]): LayoutFault[] {
  const visible = pieces
    .map((piece) => ({ ...piece, box: visiblePart(piece) }))
    .filter(({ box }) => box.right > box.left && box.bottom > box.top)
    .sort((a, b) => a.box.top - b.box.top);
  const faults: LayoutFault[] = [];
  for (const [index, a] of visible.entries()) {
    for (let next = index + 1; visible[next]?.box.top < a.box.bottom - limits.tolerancePx; next++) {
      const b = visible[next];
      const width = Math.min(a.box.right, b.box.right) - Math.max(a.box.left, b.box.left);
      if (width <= limits.tolerancePx || a.node.contains(b.node) || b.node.contains(a.node)) continue;
      if (layerOf(a.element) !== layerOf(b.element)) continue;
      const where = [nameOf(a.element), nameOf(b.element)].sort().join(" and ");
      faults.push({ kind: "overlap", where, detail: `${textOf(a.node)} and ${textOf(b.node)}` });
    }
  }
  return faults;
}

function cutTexts(pieces: Piece[]): LayoutFault[] {
  const isCut = ({ element, box }: Piece): boolean =>
    [
      ["left", "right", "overflowX"],
      ["top", "bottom", "overflowY"],
    ].some(([start, end, axis]) => {
      for (const clip of clipsOf(element)) {
        if (clip[axis] === "visible") continue;
        if (
          box[start] < clip.box[start] - limits.tolerancePx ||
          box[end] > clip.box[end] + limits.tolerancePx
        )
          return clip[axis] === "hidden";
      }
      return false;
    });
  const hasTitle = (element: Element | null, ancestors = limits.titleAncestorsMax): boolean =>
    element !== null &&
    (Boolean(element.getAttribute("title") || element.querySelector(":scope > title")) ||
      (ancestors > 0 && hasTitle(element.parentElement, ancestors - 1)));
  return pieces
    .filter((piece) => piece.node !== piece.element && isCut(piece) && !hasTitle(piece.element))
    .map(({ element, node }) => ({ kind: "cut text", where: nameOf(element), detail: textOf(node) }));
}

function widePage(pieces: Piece[]): LayoutFault[] {
  const { scrollWidth, clientWidth } = document.documentElement;
  if (scrollWidth <= clientWidth) return [];
  const [widest] = pieces.toSorted((a, b) => visiblePart(b).right - visiblePart(a).right);
  const culprit = widest && visiblePart(widest).right > clientWidth ? widest.element : document.body;
  return [{ kind: "wide page", where: nameOf(culprit), detail: `${scrollWidth - clientWidth} px too wide` }];
}

function wrappedHeader(pieces: Piece[]): LayoutFault[] {
  const header = document.querySelector("body > header");
  if (!header || innerWidth < limits.oneRowHeaderFromPx) return [];
  const own = pieces.filter(
    ({ element }) => header.contains(element) && layerOf(element) === layerOf(header),
  );
  const endOfFirstRow = Math.min(...own.map(({ box }) => box.bottom));
  const below = own.find(({ box }) => box.top >= endOfFirstRow);
  if (!below) return [];
  return [{ kind: "wrapped header", where: "header", detail: `${textOf(below.node)} is in a second row` }];
}

function smallTargets(): LayoutFault[] {
  if (!matchMedia("(pointer: coarse)").matches) return [];
  const targets = document.querySelectorAll(
    "button, input, select, summary, a.button, nav a, body > header a",
  );
  return [...targets]
    .filter((target) => isShown(target) && !(target.localName === "a" && isInSentence(target)))
    .flatMap((target) => {
      // A tap on its label also sets a checkbox or a radio button.
      const labels = target.matches("[type=checkbox], [type=radio]") ? target.labels : [];
      const height = Math.max(...[target, ...labels].map((each) => each.getBoundingClientRect().height));
      if (Math.round(height) >= limits.touchTargetPx) return [];
      const detail = `${textOf(target)} is ${Math.round(height)} px high`;
      return { kind: "small target", where: nameOf(target), detail };
    });
}

function isInSentence(link: Element): boolean {
  if (link.closest("td, th")) return true;
  const isWords = (node: Node): boolean =>
    node.nodeType === Node.TEXT_NODE && /\p{L}/u.test(node.textContent);
  return [...link.parentElement.childNodes].some(isWords);
}

function isShown(element: Element): boolean {
  return (
    element.checkVisibility({ visibilityProperty: true, opacityProperty: true }) &&
    !isForScreenReaders(element)
  );
}

/** The class `visually-hidden` clips an element to nothing, and so do the rules that hide a table's head on a narrow screen. */
function isForScreenReaders(element: Element | null): boolean {
  if (!element) return false;
  if (element.matches(".visually-hidden") || getComputedStyle(element).clipPath === "inset(50%)") return true;
  return isForScreenReaders(element.parentElement);
}

function shownPieces(): Piece[] {
  const pieces: Piece[] = [];
  const range = document.createRange();
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  for (let node = texts.nextNode(); node; node = texts.nextNode()) {
    const element = node.parentElement;
    if (node.textContent.trim() === "" || element.matches("details:not([open])")) continue;
    // An element with `display: contents` has no box, but its text has.
    let boxed = element;
    while (getComputedStyle(boxed).display === "contents") boxed = boxed.parentElement;
    if (!isShown(boxed)) continue;
    range.selectNodeContents(node);
    for (const { left, right, top, bottom, height } of range.getClientRects()) {
      // The box of a font is higher than its letters, so those of two tight lines intersect.
      pieces.push({
        element,
        node,
        box: { left, right, top: top + height / 5, bottom: bottom - height / 5 },
      });
    }
  }
  for (const element of document.querySelectorAll("button, input, select, textarea, a.button")) {
    const { left, right, top, bottom } = element.getBoundingClientRect();
    // A field's padding is where an icon or a hint belongs.
    const style = element.localName === "input" ? getComputedStyle(element) : undefined;
    const [start, end] = [style?.paddingLeft, style?.paddingRight].map((px = "0") => Number.parseFloat(px));
    const box = { left: left + start, right: right - end, top, bottom };
    if (isShown(element)) pieces.push({ element, node: element, box });
  }
  // The skip link waits outside of the page until it has the focus.
  return pieces.filter(({ box }) => box.right + scrollX > 0 && box.bottom + scrollY > 0);
}

interface Clip {
  box: Box;
  overflowX: "visible" | "hidden" | "scroll";
  overflowY: Clip["overflowX"];
}

declare const knownClips: Map<Element, Clip[]>;

/** The boxes that clip an element's content, from the inside out. An SVG and its `foreignObject` clip by default. */
function clipsOf(element: Element | null): Clip[] {
  if (!element || element === document.body) return [];
  if (knownClips.has(element)) return knownClips.get(element);
  const style = getComputedStyle(element);
  const isSvg = element instanceof SVGElement;
  const modeOf = (overflow: string): Clip["overflowX"] =>
    ({ auto: "scroll", scroll: "scroll", hidden: "hidden", clip: "hidden" })[overflow] ?? "visible";
  const canClip = isSvg
    ? element.localName === "foreignObject" || !element.ownerSVGElement
    : style.display !== "inline" && style.display !== "contents";
  // A positioned element escapes the clips between itself and its containing block.
  const isPositioned = style.position === "absolute" || style.position === "fixed";
  const clips = [...clipsOf(isPositioned && !isSvg ? element.offsetParent : element.parentElement)];
  if (canClip && style.overflow !== "visible") {
    const box = element.getBoundingClientRect();
    clips.unshift({ box, overflowX: modeOf(style.overflowX), overflowY: modeOf(style.overflowY) });
  }
  knownClips.set(element, clips);
  return clips;
}

function visiblePart({ element, box }: Piece): Box {
  let { left, right, top, bottom } = box;
  for (const { box: clip, overflowX, overflowY } of clipsOf(element)) {
    if (overflowX !== "visible") [left, right] = [Math.max(left, clip.left), Math.min(right, clip.right)];
    if (overflowY !== "visible") [top, bottom] = [Math.max(top, clip.top), Math.min(bottom, clip.bottom)];
  }
  return { left, right, top, bottom };
}

/** The open menu or the sticky bar that has the element. Such a layer is meant to cover the page. */
function layerOf(element: Element | null): Element | null {
  if (!element) return null;
  const { position, backgroundColor } = getComputedStyle(element);
  const isMenu =
    position === "absolute" && element.matches("details[open] > :not(summary), dialog, [popover]");
  const isOpaque = backgroundColor !== "rgba(0, 0, 0, 0)";
  const isLayer = isOpaque && (isMenu || position === "fixed" || position === "sticky");
  return isLayer ? element : layerOf(element.parentElement);
}

/** For example `.toolbar button.primary`: the element, after its nearest ancestor that has a class or is a landmark. */
function nameOf(element: Element): string {
  const short = ({ localName, classList }: Element): string =>
    [localName, ...classList].slice(0, 2).join(".");
  const around = element.parentElement?.closest("[class], header, nav, main, footer");
  return around ? `${short(around)} ${short(element)}` : short(element);
}

function textOf(node: Node): string {
  const text = (node.textContent.trim() || node.name || node.id || "").replace(/\s+/g, " ");
  return `"${text.length > 30 ? `${text.slice(0, 30)}…` : text}"`;
}
