// The console, or what stands before it while nobody is signed in. The URL stays as it is, so the
// user comes back to the same place.
import "./frame.css";

import { checkSession, sessionState } from "../api/session";
import { useStore } from "../store";
import { t } from "../texts";
import { ErrorBoundary, ErrorBox, Loading, Notice } from "../ui";
import { Frame } from "./frame";
import { Porch, SignIn } from "./sign_in";

function Content() {
  const state = useStore(sessionState);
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

export function App() {
  return (
    <ErrorBoundary>
      <Content />
    </ErrorBoundary>
  );
}
