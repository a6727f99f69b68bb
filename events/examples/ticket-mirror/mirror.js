// @ts-check
// A copy of all tickets, which their versions keep correct.
//
// Events arrive at least once, and possibly late or in another order. Each contains the whole ticket and its version, which rises
// by one with every change. So the copy keeps the highest version. A ledger that was restored from a backup has a higher lineage
// and may lack changes, so the copy starts again with it.

/** @typedef {import('../../schemas/events.js').TicketUpdated} Ticket */

export class Mirror {
  /** @type {Map<string, Ticket>} */
  tickets = new Map();
  lineage = -1;
  /** The number of events without a newer version. */
  repeated = 0;

  /**
   * Applies one event. Returns whether the copy has changed.
   * @param {(name: string) => string} header
   * @param {Ticket} ticket
   */
  take(header, ticket) {
    if (header('ce-specversion') !== '1.0' || !header('ce-type').startsWith('ticket:')) return false;
    const lineage = Number(header('holdfast-lineage'));
    if (lineage > this.lineage) {
      this.tickets.clear();
      this.lineage = lineage;
    }
    const known = this.tickets.get(ticket.id);
    if (lineage < this.lineage || (known && known.version >= ticket.version)) {
      this.repeated += 1;
      return false;
    }
    this.tickets.set(ticket.id, ticket);
    return true;
  }

  /** Returns the tickets in the order of their ids, which is the order of creation. */
  list() {
    return [...this.tickets.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
  }
}
