// The JSON routes: those of the admin API, and the console's own. Their types are generated from
// the server's tables by scripts/api-types.
import type { AdminRoutes, ConsoleRoutes } from "api-types";

import { notUnderstood, sendAndRead } from "./http";

export type AdminAnswer<Route extends keyof AdminRoutes> = AdminRoutes[Route]["answer"];
export type CallAnswer<Name extends keyof ConsoleRoutes> = ConsoleRoutes[Name]["answer"];

const ABOUT_SESSION = /^api\/(welcome|session|renew|sign-.*)$/;

async function exchange<T>(method: string, url: string, request: object, signal?: AbortSignal) {
  const content =
    method === "GET"
      ? {}
      : { body: JSON.stringify(request), headers: { "Content-Type": "application/json" } };
  const isAboutSession = ABOUT_SESSION.test(url);
  const { text } = await sendAndRead({ method, url, signal, isAboutSession, ...content });
  try {
    return JSON.parse(text) as T;
  } catch {
    throw notUnderstood();
  }
}

/** `admin("GET /v1/status", {}, signal)` */
export function admin<Route extends keyof AdminRoutes>(
  route: Route,
  request: AdminRoutes[Route]["request"],
  signal?: AbortSignal,
): Promise<AdminAnswer<Route>> {
  const [method = "", path = ""] = route.split(" ");
  return exchange(method, `api${path}`, request, signal);
}

/** `call("session", {}, signal)` */
export function call<Name extends keyof ConsoleRoutes>(
  name: Name,
  request: ConsoleRoutes[Name]["request"],
  signal?: AbortSignal,
): Promise<CallAnswer<Name>> {
  return exchange("POST", `api/${name}`, request, signal);
}
