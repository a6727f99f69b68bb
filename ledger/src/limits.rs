//! Bounds that are part of the code rather than of the policy. A request above one of them is rejected, and never
//! panics.

/// The length of a title, in bytes, in version 1 of the cluster.
pub const TITLE_BYTES_MAX: usize = 300;
/// The length of a title, in characters, since version 2.
pub const TITLE_CHARS_MAX: usize = 300;
/// The length of any other text of a ticket, in bytes, in version 1 of the cluster.
pub const TEXT_BYTES_MAX: usize = 200;
/// The length of any other text of a ticket, in characters, since version 2.
pub const TEXT_CHARS_MAX: usize = 200;
/// The length of a time zone's name, in bytes. The longest IANA name has 32.
pub const ZONE_BYTES_MAX: usize = 64;
/// The length of an email address, in bytes (RFC 5321, 4.5.3.1.3).
pub const EMAIL_BYTES_MAX: usize = 254;
/// The number of addresses that one entry indexes after the raise to version 6. Each has about 20 rows.
pub const EMAILS_INDEXED_PER_ENTRY_MAX: usize = 50;
/// The length of the shop's name, in characters.
pub const SHOP_NAME_CHARS_MAX: usize = 60;
/// The length of the shop's URL, of its links and of a payment's return URL, in bytes. All browsers accept this much.
pub const LINK_BYTES_MAX: usize = 2_000;
/// The length of the key of the card form, in bytes.
pub const PUBLISHABLE_KEY_BYTES_MAX: usize = 256;
/// The other sites whose scripts may use the API.
pub const CORS_ORIGINS_MAX: usize = 64;
/// The length of one's origin, in bytes: a scheme, the longest name in the DNS, and a port.
pub const ORIGIN_BYTES_MAX: usize = 270;
/// The length of an argon2id hash in PHC format, in bytes.
pub const PASSWORD_HASH_BYTES_MAX: usize = 200;
/// The length of a seller's own id of a ticket, in bytes, before version 4 of the cluster.
pub const EXTERNAL_ID_BYTES_MAX: usize = 100;
/// The length of a seller's own id of a ticket, in characters, since version 4. Each has at most 4 bytes.
pub const EXTERNAL_ID_CHARS_MAX: usize = 100;
/// The length of an idempotency key, in bytes.
pub const IDEMPOTENCY_KEY_BYTES_MAX: usize = 255;
/// The length of a provider's token, intent id or failure code, in bytes.
pub const PROVIDER_TEXT_BYTES_MAX: usize = 255;
/// The length of the URL that a buyer has to visit for their bank, in bytes.
pub const ACTION_URL_BYTES_MAX: usize = 2_000;
/// The number of commands in one entry.
pub const ENTRY_COMMANDS_MAX: usize = 8_192;
/// The number of rows in one page of a list.
pub const PAGE_ROWS_MAX: usize = 100;
/// The number of index rows that one page of a search may pass over.
pub const PAGE_SCAN_MAX: usize = 2_000;
/// The number of index rows that one step of a search by staff passes over. It decides no command.
pub const STEP_SCAN_MAX: usize = 100;
/// The index rows that a search reads for one word. With more, it passes over its list, where matches then are frequent.
pub const CANDIDATES_MAX: usize = 500;
/// The number of indexed words of a ticket, in version 1 of the cluster.
pub const WORDS_PER_TICKET_MAX: usize = 16;
/// The number of indexed words of a title, since version 2.
pub const WORDS_PER_TITLE_MAX: usize = 32;
/// The number of indexed words of an event's or a venue's name, since version 2.
pub const WORDS_PER_NAME_MAX: usize = 16;
/// The number of indexed words of a section's or a category's name.
pub const WORDS_PER_SECTION_MAX: usize = 8;
/// The length of the shortest indexed word of a section's or a category's name, in bytes.
pub const SECTION_WORD_BYTES_MIN: usize = 3;
/// The number of tickets whose words one entry rewrites after the raise to version 2.
pub const FOLDED_PER_ENTRY_MAX: usize = 200;
/// The length of an indexed word, in bytes. A longer one is truncated.
pub const WORD_BYTES_MAX: usize = 40;
/// The number of nodes' signing keys. Beyond it, the oldest one is dropped.
pub const NODE_KEYS_MAX: usize = 256;
/// The length of a signing key's id, in bytes.
pub const KEY_ID_BYTES_MAX: usize = 100;
/// The length of an Ed25519 public key, in bytes.
pub const PUBLIC_KEY_BYTES: usize = 32;
/// The length of a session's label, in bytes. A longer one is truncated.
pub const AGENT_BYTES_MAX: usize = 100;
/// The number of open requests of one user for one purpose.
pub const REQUESTS_PER_PURPOSE_MAX: u32 = 5;
/// The length of a SHA-256 hash, in bytes.
pub const TOKEN_HASH_BYTES: usize = 32;
/// The number of services' signing keys.
pub const SERVICE_KEYS_MAX: usize = 64;
/// The number of addresses to which events are posted.
pub const WEBHOOKS_MAX: usize = 32;
/// The members of staff and invitations of one organiser.
pub const STAFF_MAX: u32 = 100;
/// The organisers on whose staff one user is.
pub const MEMBERSHIPS_MAX: u32 = 20;
/// The lifetime of an invitation, and of the link that confirms a contact address.
pub const INVITATION_TTL_MS: u64 = 7 * 86_400_000;
/// The invitations and confirmations that one organiser has sent within a day.
pub const ORGANISER_EMAILS_PER_DAY_MAX: u32 = 50;
/// The length of an organiser's postal address, in characters.
pub const POSTAL_ADDRESS_CHARS_MAX: usize = 500;
/// The length of a bank account's holder, which a payment code (EPC069-12) limits.
pub const ACCOUNT_HOLDER_CHARS_MAX: usize = 70;
/// The most days that a show gives its buyers for a bank transfer.
pub const DAYS_TO_PAY_MAX: u32 = 60;

/// The webhooks of one organiser.
pub const WEBHOOKS_PER_ORGANISER_MAX: usize = 3;
/// The webhooks of all organisers. Each reads the whole stream of events.
pub const ORGANISER_WEBHOOKS_MAX: usize = 96;
/// The length of a webhook's URL, in bytes.
pub const URL_BYTES_MAX: usize = 2_000;
/// How long a receiver may check events with the replaced secret, in milliseconds.
pub const PREVIOUS_SECRET_MS: u64 = 24 * 60 * 60 * 1_000;
/// The number of API keys of one user.
pub const API_KEYS_PER_USER_MAX: usize = 20;
/// The length of an API key's name, in characters.
pub const KEY_NAME_CHARS_MAX: usize = 100;
/// The length of the reason for a refund or its refusal, in characters.
pub const REASON_CHARS_MAX: usize = 500;
/// The number of requests for a refund of one user. An erasure deletes their reasons in one entry.
pub const REFUND_REQUESTS_PER_USER_MAX: usize = 1_000;
/// The number of refunds that wait for the payments service at a time.
pub const REFUNDS_REQUESTED_MAX: u64 = 20;
/// The number of an order's refunds from which no further amount is refunded. Its tickets still can be.
pub const REFUNDS_PER_ORDER_MAX: u32 = 50;
/// The number of a charge's refunds from which none of the provider's is recorded any more.
pub const REFUNDS_PER_CHARGE_MAX: usize = 500;
/// The number of a seat's earlier tickets that follow it into another show.
pub const RESOLD_FOLLOWED_MAX: usize = 100;
/// The number of questions that a show asks.
pub const QUESTIONS_MAX: usize = 10;
/// The number of removed questions that a show keeps for their answers.
pub const HIDDEN_QUESTIONS_MAX: usize = 30;
pub const QUESTION_ID_BYTES_MAX: usize = 40;
pub const QUESTION_LABEL_CHARS_MAX: usize = 300;
pub const QUESTION_OPTIONS_MAX: usize = 30;
pub const QUESTION_OPTION_CHARS_MAX: usize = 100;
pub const ANSWER_CHARS_MAX: usize = 500;
/// The size of all answers that one user has in an order.
pub const ANSWERS_BYTES_MAX: usize = 16 << 10;
/// The number of answers in one command.
pub const ANSWERS_MAX: usize = QUESTIONS_MAX * ORDER_TICKETS_MAX;
/// The length of a buyer's name, in characters.
pub const BUYER_NAME_CHARS_MAX: usize = 100;
/// The number of orders in which one user has a name, and of those with answers. An erasure removes them in one entry. Since
/// version 12, only orders for coming shows can exceed it.
pub const NAMED_ORDERS_PER_USER_MAX: usize = 500;
/// The time that one row of a till covers, in milliseconds. Every time zone's day begins with such a span.
pub const TILL_SPAN_MS: u64 = 15 * 60 * 1_000;
/// The length of a gate's name, in characters.
pub const GATE_CHARS_MAX: usize = 40;
/// The number of gates of one door, revoked ones included.
pub const GATES_PER_DOOR_MAX: u32 = 500;
/// The number of offline scans in one upload.
pub const SCANS_PER_UPLOAD_MAX: usize = 100;
/// The number of conflicts that are stored for one door.
pub const CONFLICTS_PER_DOOR_MAX: u32 = 10_000;
/// The number of times that the admission of one sold ticket can be undone. Each adds a row to the audit.
pub const UNDOS_PER_TICKET_MAX: u32 = 5;
/// The length of a webhook's secret, in bytes.
pub const SECRET_BYTES: std::ops::RangeInclusive<usize> = 16..=200;
/// The number of places in the line for one ticket, whatever the policy allows. One page counts a position.
pub const LINE_PLACES_MAX: u32 = PAGE_SCAN_MAX as u32;
/// The number of places in lines, and of watched tickets, of one user, whatever the policy allows. An erasure drops
/// them in one entry.
pub const USER_INTERESTS_MAX: u32 = 1_000;
/// The number of sessions of one user, whatever the policy allows.
pub const SESSIONS_PER_USER_MAX: u32 = 1_000;
/// The number of tickets that one user's live locks hold, whatever the policy allows. A ban releases them in one entry.
pub const LOCKS_PER_USER_MAX: u32 = 1_000;
/// The number of rows of each kind that the sweep of one entry reclaims or drops, whatever the policy allows.
pub const SWEEP_ENTRIES_MAX: u32 = 10_000;
/// The number of locks and offers that the sweep of one entry ends, since version 4. Each has about a dozen rows, and
/// everybody's commands wait for the entry.
pub const LEASES_PER_SWEEP_MAX: usize = 50;
/// The same in versions 2 and 3.
pub const LEASES_PER_SWEEP_BEFORE_4: usize = 200;
/// The number of tickets in one bulk creation.
pub const BULK_TICKETS_MAX: usize = 1_000;
/// The number of tickets in one listing.
pub const LISTING_TICKETS_MAX: usize = 8;
/// The length of a ticket's note, in characters.
pub const TICKET_NOTE_CHARS_MAX: usize = 200;
/// The number of tickets in one order, whatever the policy allows.
pub const ORDER_TICKETS_MAX: usize = 100;
/// The tickets that one order exchanges in all. Its row has a description of each.
pub const EXCHANGES_PER_ORDER_MAX: usize = 300;
/// The number of payments of one order, whatever the policy allows.
pub const ORDER_PAYMENTS_MAX: usize = 10;
/// The highest ledger time, in milliseconds since the Unix epoch: the end of the year 9999.
pub const TIME_MS_MAX: u64 = 253_402_300_799_000;

/// The revoked keys of the payments service that the ledger remembers.
pub const REVOKED_KEYS_MAX: usize = 64;

/// The tickets of a banned or erased seller that one step checks for locks.
pub const CLOSING_TICKETS_MAX: usize = 200;
/// The number of tickets, or of order lines, that one entry migrates after the raise to version 6.
pub const MIGRATED_PER_ENTRY_MAX: usize = 200;
/// The number of tickets, waiting parties or recipients that one entry reads for a show's job.
pub const JOB_ROWS_PER_ENTRY_MAX: usize = 50;
/// The number of tickets that a notice names.
pub const NOTICE_TICKETS_MAX: usize = 20;
/// The length of a message to a show's buyers, in characters.
pub const MESSAGE_CHARS_MAX: usize = 2_000;
/// The number of an organiser's messages to the buyers of one show.
pub const MESSAGES_PER_SHOW_MAX: u32 = 10;
/// The number of moves of one show. Each sends an email to every buyer.
pub const MOVES_PER_SHOW_MAX: u32 = 50;

/// The number of earlier names of one published show. Its row holds them, and every lock reads that.
pub const NAMES_PER_SHOW_MAX: usize = 20;

/// The number of coming dates of a production that one command changes.
pub const DATES_PER_CHANGE_MAX: usize = 500;
/// How long payers may return their tickets after a move, unless the organiser names a deadline, in milliseconds.
pub const MOVE_REFUNDS_DEFAULT_MS: u64 = 14 * 24 * 60 * 60 * 1_000;
/// The shortest such time that an organiser may name.
pub const MOVE_REFUNDS_MIN_MS: u64 = 2 * 24 * 60 * 60 * 1_000;
/// How long before a show its holders are reminded, in milliseconds.
pub const REMINDER_LEAD_MS: u64 = 24 * 60 * 60 * 1_000;
/// The length of a show's description, in characters.
pub const DESCRIPTION_CHARS_MAX: usize = 4_000;
/// The length of a show's refund rule, in characters.
pub const REFUND_RULE_CHARS_MAX: usize = 1_000;
/// The size of a show's large picture, in bytes.
pub const PICTURE_LARGE_BYTES_MAX: usize = 256 << 10;
/// The size of a show's small picture, in bytes.
pub const PICTURE_SMALL_BYTES_MAX: usize = 64 << 10;
/// The number of categories of one show.
pub const CATEGORIES_PER_SHOW_MAX: usize = 200;
/// The length of a category's name, in characters.
pub const CATEGORY_NAME_CHARS_MAX: usize = 60;
/// The number of named prices of one category.
pub const NAMED_PRICES_MAX: usize = 8;
/// The length of a price's name, in characters.
pub const PRICE_NAME_CHARS_MAX: usize = 30;
/// The length of a price's code, in characters.
pub const PRICE_CODE_CHARS_MAX: usize = 40;
/// The length of a discount's name, in characters.
pub const DISCOUNT_NAME_CHARS_MAX: usize = 60;
/// The number of codes of one discount.
pub const CODES_PER_DISCOUNT_MAX: usize = 1_000;
/// The number of codes of all discounts of one organiser, including those that have ended.
pub const CODES_PER_ORGANISER_MAX: usize = 20_000;
/// The same for an organiser whom an operator has approved, from version 11.
pub const CODES_PER_APPROVED_ORGANISER_MAX: usize = 1_000_000;
/// The number of discounts of one organiser, including those that have ended.
pub const DISCOUNTS_PER_ORGANISER_MAX: usize = 20_000;
/// The number of categories that one order by quantity mixes.
pub const PARTIES_PER_ORDER_MAX: usize = 10;
/// The capacity of a standing category.
pub const CAPACITY_MAX: u32 = 1_000_000;
/// The number of standing categories that share the capacity of a show. A lock may write all their rows.
pub const SHARING_CATEGORIES_MAX: usize = 20;
/// The last day of a show that a category can name.
pub const DAYS_MAX: u32 = 32;
/// The number of days whose admissions a ticket keeps, which are the latest ones. It covers a pass for a whole year.
pub const ADMISSIONS_PER_TICKET_MAX: usize = 400;
/// The number of seats of one show.
pub const SEATS_PER_SHOW_MAX: u32 = 200_000;
/// The number of sections of one show.
pub const SECTIONS_PER_SHOW_MAX: usize = 1_000;
/// The number of seats of one segment, which are the bits of a `u128`.
pub const SEGMENT_SEATS_MAX: usize = 128;
/// The length of a section's, row's or seat's label in a seating plan, in characters.
pub const LABEL_CHARS_MAX: usize = 60;
/// The number of tickets that one request for the best available asks for.
pub const PARTY_MAX: usize = 10;
/// The sizes of a set, which fits into one party.
pub const SET_SIZES: std::ops::RangeInclusive<u32> = 2..=PARTY_MAX as u32;
/// The number of length classes of free runs. A run of the last class leaves two seats or more next to any party.
pub const RUN_CLASSES: usize = PARTY_MAX + 2;
/// The number of categories that a buyer names.
pub const PREFERRED_CATEGORIES_MAX: usize = 8;
/// The number of tickets of a show that one user may have, unless its organiser sets another.
pub const TICKETS_PER_BUYER_DEFAULT: u32 = 8;
/// The number of waiting lists that one user is on.
pub const WAITING_LISTS_PER_USER_MAX: usize = 20;
/// The number of waiting parties that one entry serves or drops.
pub const PARTIES_PER_SWEEP_MAX: usize = 20;
/// How long the link of a transfer is valid, in milliseconds.
pub const TRANSFER_TTL_MS: u64 = 7 * 24 * 60 * 60 * 1_000;
/// The number of tickets in one transfer.
pub const TRANSFER_TICKETS_MAX: usize = 20;
/// The number of transfers and resales that are offered for one sold ticket. So its issue fits a byte of its code until
/// a restore.
pub const OFFERS_PER_TICKET_MAX: u32 = 100;
/// The number of open transfers and resales of one user. A ban ends them in one entry.
pub const OFFERS_PER_USER_MAX: usize = 50;
/// The number of expired transfers and resales that one entry ends.
pub const OFFERS_PER_SWEEP_MAX: usize = 20;
/// The age from which a charge is not refunded for a resale, in milliseconds.
pub const RESALE_CHARGE_AGE_MS_MAX: u64 = 180 * 24 * 60 * 60 * 1_000;
/// The number of tickets that one guest may accept. Joining an account moves them in one entry.
pub const GUEST_RECEIVED_MAX: u32 = 100;
/// How long a guest who has not ordered is kept, in milliseconds.
pub const GUEST_TTL_MS: u64 = 24 * 60 * 60 * 1_000;
/// The number of orders of one guest. Joining an account moves them in one entry.
pub const GUEST_ORDERS_MAX: u32 = 50;
/// The further addresses whose orders a guest's sessions can open. Older orders open by their emailed links.
pub const COMPANIONS_MAX: usize = 16;
/// The orders that one emailed link opens, and the guests whose orders links have opened for one visitor.
pub const LINKED_ORDERS_MAX: usize = 50;
/// How long a called rank can be exchanged for a pass while the room is not full, in milliseconds.
pub const ROOM_TURN_MS: u64 = 10 * 60 * 1_000;
/// The lifetime of a pass, in milliseconds.
pub const ROOM_PASS_TTL_MS: u64 = 10 * 60 * 1_000;
/// How long a room counts a pass that has not ordered as unused, since version 7, in milliseconds.
pub const ROOM_PASS_COUNTED_MS: u64 = 3 * 60 * 1_000;
/// The interval at which the leader changes a room in which turns or passes are running, in milliseconds.
pub const ROOM_HEARTBEAT_MS: u64 = 15_000;
/// A longer time without a change of such a room is an outage, in milliseconds.
pub const ROOM_OUTAGE_MS: u64 = 2 * ROOM_HEARTBEAT_MS;
/// The number of outages by which a pass can be extended.
pub const ROOM_OUTAGES_MAX: usize = 8;
/// The number of former addresses by which rooms know an account.
pub const FORMER_MAILBOXES_MAX: usize = 8;
/// How far a room's passes may be ahead of its pace, in milliseconds.
pub const ROOM_BURST_MS: u64 = 3_000;
/// The number of spans in which a room counts its waiting tokens.
pub const ROOM_SPANS_MAX: usize = 32;
/// The number of expired passes that one advance stops counting.
pub const ROOM_EXPIRIES_PER_ADVANCE_MAX: usize = 500;
/// The passes per second of all rooms together where no operator or provider sets a limit, and the highest ceiling.
pub const ROOM_CEILING_DEFAULT: u32 = 1_000;
pub const ROOM_CEILING_MAX: u32 = 100_000;
/// The number of guests of one address, the newest, among whom a search for its purchases looks.
pub const GUESTS_PER_ADDRESS_MAX: usize = 200;
/// The number of tickets after which one command joins no further guest to a user. The next such command continues.
pub const JOINED_TICKETS_MAX: usize = 500;
/// How long an email with a user's tickets counts towards [`REQUESTS_PER_PURPOSE_MAX`], in milliseconds.
pub const TICKET_REQUEST_TTL_MS: u64 = 24 * 60 * 60 * 1_000;
/// How much later a start must become for the move to clear admissions, in milliseconds. After a shorter delay, the
/// holders are still inside.
pub const POSTPONEMENT_MS_MIN: u64 = 6 * 60 * 60 * 1_000;

/// The maximum number of accounts whose sales are the operator's own. Each sale reads the list.
pub const OWN_SELLERS_MAX: usize = 100;
/// The longest delay of a payout, in days.
pub const PAYOUT_DELAY_DAYS_MAX: u32 = 730;
/// The largest payout or adjustment, in minor units.
pub const PAYOUT_MINOR_MAX: u64 = 1_000_000_000_000;
/// The maximum number of accounts that the provider creates for one seller. Each other country needs a new one.
pub const PAYOUT_ACCOUNTS_MAX: u32 = 5;
/// The most transfers in one report of the payments service.
pub const REPORTED_TRANSFERS_MAX: usize = 25;
/// The most reversals that are reported one by one with their transfer.
pub const REPORTED_REVERSALS_MAX: usize = 10;

/// The runs of finished events in a consumer's progress, and also its sent emails. A report has twice as many in all.
pub const PROGRESS_ITEMS_MAX: usize = 1_024;

/// The languages that a shop can turn on.
pub const LANGUAGES_MAX: usize = 32;

/// Nodes that are preferred as the leader.
pub const PREFERRED_LEADERS_MAX: usize = 16;

/// The maximum number of a season's dates, and that of its prices.
pub const SEASON_DATES_MAX: usize = 32;
pub const SEASON_PRICES_MAX: usize = 64;
pub const SEASON_NAME_CHARS_MAX: usize = 60;
/// The maximum number of seasons that have one date.
pub const SEASONS_PER_SHOW_MAX: usize = 8;
/// The maximum number of cards of a season's seat, with those that were replaced.
pub const CARDS_PER_SEAT_MAX: usize = 20;
