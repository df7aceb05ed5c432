/** Unnumbered peers: both ends of a link find each other by Router Advertisements (RFC 4861). */
export { RouterDiscovery } from "./router_discovery.ts";
export {
  type LinkEnd,
  readRouterMessage,
  routerAdvertisement,
  routerSolicitation,
} from "./router_message.ts";
