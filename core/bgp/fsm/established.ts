import { bgpError } from "../codec/mod.ts";
import type { Event } from "./event.ts";
import { failWith, whileConnected } from "./failures.ts";
import type { Context, Session, Step } from "./session.ts";
import { restartHold, restartKeepalive, restartSendHold, sendKeepalive, stay } from "./steps.ts";

/** RFC 4271 §8.2.2, Established: routes are exchanged. */
export function established(session: Session, event: Event, context: Context): Step {
  switch (event.type) {
    case "SendHoldTimer_Expires":
      return failWith(
        session,
        bgpError("Send Hold Timer Expired", "", "the peer takes no data: its TCP window stays closed"),
        context,
      );
    case "KeepaliveTimer_Expires":
      return sendKeepalive(session, context);
    case "MessageSent":
      return stay(restartSendHold(restartKeepalive(session, context), context));
    case "KeepAliveMsg":
      return stay(restartHold(session, context));
    case "UpdateMsg":
      return stay(restartHold(session, context), { type: "update", message: event.message });
    case "RouteRefreshMsg": {
      // RFC 7313 §5: other subtypes mark the peer's own answer, which we never request.
      if (event.message.subtype !== 0) return stay(session);
      const isFramed = session.negotiated?.enhancedRouteRefresh === true;
      return stay(session, { type: "refresh", family: event.message, isFramed });
    }
    default:
      return whileConnected(session, event, context);
  }
}
