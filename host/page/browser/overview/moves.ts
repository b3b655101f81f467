/** The page changes by itself, while a finger or the keyboard is at a control. Neither may end up at another one. */

const CONTROLS = "button, select, input";
/** A person needs about so long to notice that the page has changed. */
const NOTICE_MS = 1500;

let places = new Map<HTMLElement, DOMRect>();
/** The places that controls have left within NOTICE_MS. */
let left: { control: HTMLElement; place: DOMRect; ms: number }[] = [];
/** Where the last key was pressed, unless a tap has followed. */
let typedIn: { control: Element; row: Element | null } | undefined;

function measure(): void {
	const controls = document.querySelectorAll<HTMLElement>(CONTROLS);
	places = new Map(Array.from(controls, (control) => [control, control.getBoundingClientRect()]));
}

const overlap = (a: DOMRect, b: DOMRect) =>
	a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;

/** Lets a control ignore taps while it stands where another has just been. */
function guardTaps(): void {
	const [before, ms] = [places, performance.now()];
	measure();
	left = left.filter((one) => ms < one.ms + NOTICE_MS);
	for (const [control, place] of before)
		if (places.get(control)?.y !== place.y || places.get(control)?.x !== place.x) left.push({ control, place, ms });
	for (const [control, place] of places)
		control.style.pointerEvents = left.some((one) => one.control !== control && overlap(one.place, place))
			? "none"
			: "";
	if (left.some((one) => one.ms === ms)) setTimeout(guardTaps, NOTICE_MS + 10);
}

/** If the control with the keyboard's focus has gone, the first one of its row gets the focus. */
function keepFocus(): void {
	if (typedIn?.control.isConnected !== false) return;
	if (document.activeElement === document.body)
		typedIn.row?.querySelector<HTMLElement>(CONTROLS)?.focus({ preventScroll: true });
	typedIn = undefined;
}

export function followMoves(page: Element): void {
	const onChange = () => {
		guardTaps();
		keepFocus();
	};
	new MutationObserver(onChange).observe(page, { subtree: true, childList: true, characterData: true });
	// A person expects the moves that they cause themselves.
	for (const type of ["scroll", "resize", "toggle"]) addEventListener(type, measure, true);
	addEventListener("pointerdown", () => (typedIn = undefined));
	addEventListener("keydown", ({ target }) => {
		const control = target as Element;
		typedIn = { control, row: control.closest("li, .card") };
	});
}
