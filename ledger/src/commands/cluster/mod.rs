//! The commands of the cluster itself: its time, version, keys, settings and webhooks.

pub(super) mod ack_outbox;
pub(super) mod disable_webhook;
pub(super) mod enable_webhook;
pub(super) mod force_claim_token;
pub(super) mod note_operation;
pub(crate) mod organiser_webhooks;
pub(super) mod prefer_leaders;
pub(super) mod put_webhook;
pub(super) mod raise_lineage;
pub(super) mod raise_version;
pub(super) mod record_progress;
pub(super) mod register_node_key;
pub(super) mod register_service_key;
pub(super) mod remove_webhook;
pub(super) mod retire_node_key;
pub(super) mod revoke_service_key;
pub(super) mod set_bootstrap_token;
pub(super) mod set_branding;
pub(super) mod set_deployment;
pub(super) mod set_policy;
pub(super) mod set_quotas;
pub(super) mod set_shop_settings;
pub(super) mod set_visitor_quotas;
pub(super) mod test_email;
pub(super) mod tick;
