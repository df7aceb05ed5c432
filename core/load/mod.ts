/**
 * How much traffic a network card carries, and which addresses cause it. A full link loses packets as a bad cable does, but a move
 * takes the load along. A speaker therefore asks this package which addresses may leave a card that loses packets.
 */
export { type AddressLoad, AddressRates, addressesWithLoad } from "./address_rates.ts";
export * from "./card_loads.ts";
