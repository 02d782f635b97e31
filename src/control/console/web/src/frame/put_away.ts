// Takes screens out of the document, so that nobody sees or steers them. Their components go on.

/** Screens listen for these at the window. */
const STEERING = ["keydown", "dragenter", "dragover", "drop"];

/** Returns what brings them back as they were. */
export function putAway(screens: HTMLElement): () => void {
  const { title, activeElement: focused } = document;
  const [parent, place, scrolled] = [screens.parentElement, location.hash, scrollY];
  const away = new AbortController();
  for (const name of STEERING) {
    document.addEventListener(name, (event) => event.stopPropagation(), { signal: away.signal });
  }
  screens.remove();
  return () => {
    away.abort();
    parent?.append(screens);
    for (const dialog of screens.querySelectorAll("dialog")) {
      dialog.open = false; // unlike close(), this tells nobody
      dialog.showModal();
    }
    for (const menu of screens.querySelectorAll<HTMLElement>("[popover]")) menu.showPopover();
    if (place !== location.hash) return;
    document.title = title;
    scrollTo(0, scrolled);
    if (focused instanceof HTMLElement) focused.focus();
  };
}
