// The console, or what stands before it while nobody is signed in. When a session ends by itself,
// the screens live on outside of the document, with all that was typed. Nothing of them is stored.
import "./frame.css";

import { render } from "preact";

import { type SessionState, checkSession, sessionState } from "../api/session";
import { t } from "../texts";
import { ErrorBoundary, ErrorBox, Loading, Notice } from "../ui";
import { Frame } from "./frame";
import { putAway } from "./put_away";
import { Porch, SignIn } from "./sign_in";

function Content({ state }: { state: SessionState }) {
  // Browsers count loopback as secure.
  const warning = !isSecureContext && <Notice tone="warning">{t.frame.plainHttp}</Notice>;
  switch (state.is) {
    case "opening":
      return <Loading />;
    case "unknown":
      return (
        <Porch title={t.frame.product}>
          <ErrorBox
            error={state.error}
            title={t.frame.notOpened}
            retry={() => void checkSession()}
          />
        </Porch>
      );
    case "out":
      return <SignIn hasEnded={state.hasEnded} signOnError={state.error} warning={warning} />;
    case "in":
      return <Frame session={state.session} warning={warning} />;
  }
}

export function showApp(root: HTMLElement): void {
  const [porch, screens] = [document.createElement("div"), document.createElement("div")];
  root.append(porch, screens);
  let bringBack: (() => void) | undefined;
  const draw = () => {
    const state = sessionState.get();
    const content = (
      <ErrorBoundary>
        <Content state={state} />
      </ErrorBoundary>
    );
    if (state.is === "in") {
      render(null, porch);
      bringBack?.();
      bringBack = undefined;
      render(content, screens);
      return;
    }
    bringBack ??= putAway(screens);
    if (state.is === "opening" || (state.is === "out" && !state.hasEnded)) render(null, screens);
    render(content, porch);
  };
  sessionState.subscribe(draw);
  draw();
}
