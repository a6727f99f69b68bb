//! Passwords: argon2id hashes, computed on separate threads, and only a few at the same time.
//!
//! An account gets an operator's role without sending its password. So the hash of a password that is too short for
//! that role has a mark, in its parameter `keyid`, which does not affect the hash.

use argon2::{Algorithm, Argon2, KeyId, Params, ParamsBuilder, PasswordHasher, PasswordVerifier, Version};
use holdfast_intake::password::accepted;

use crate::app::fair_share::Work;
use crate::app::worker_pool::{PoolLimits, WorkerPool};
use crate::wire::error::ApiError;

/// Hashes have their own pool, so that uploads do not delay sign-ins.
const POOL: PoolLimits = PoolLimits {
    running_max: 2,
    queued_max: 512,
    queued_per_user_max: 512,
    work: Work::Requests,
    full: "Too many sign-ins are waiting",
};

/// The shortest password of an account with an operator's role.
pub const OPERATOR_CHARACTERS_MIN: usize = 12;
/// The mark of a shorter password, and its form in a PHC string.
const SHORT_MARK: &[u8] = b"short";
const SHORT_PARAMETER: &str = ",keyid=c2hvcnQ$";

pub fn is_short_for_operator(password: &str) -> bool {
    password.chars().count() < OPERATOR_CHARACTERS_MIN
}

/// Returns whether a PHC string is marked as that of a password that is too short for an operator.
pub fn is_marked_short(phc: &str) -> bool {
    phc.contains(SHORT_PARAMETER)
}

/// The cost of one hash. The default is OWASP's first choice for argon2id with 19 MiB.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PasswordCost {
    pub memory_kib: u32,
    pub passes: u32,
}

impl Default for PasswordCost {
    fn default() -> PasswordCost {
        PasswordCost { memory_kib: 19_456, passes: 2 }
    }
}

impl PasswordCost {
    /// The lowest cost that argon2 allows, for tests and simulation.
    pub const LOWEST: PasswordCost = PasswordCost { memory_kib: 8, passes: 1 };

    /// Costs outside argon2's bounds are clamped.
    fn argon2(&self, mark: &[u8]) -> Argon2<'static> {
        let memory_kib = self.memory_kib.clamp(Params::MIN_M_COST, 4 << 20);
        let passes = self.passes.clamp(Params::MIN_T_COST, 1_000);
        let mark = KeyId::new(mark).expect("a mark has at most 8 bytes");
        let params = ParamsBuilder::new().m_cost(memory_kib).t_cost(passes).p_cost(1).keyid(mark).build();
        let params = params.expect("costs are within bounds");
        Argon2::new(Algorithm::Argon2id, Version::V0x13, params)
    }
}

/// Hashes and checks passwords.
pub struct Passwords {
    cost: PasswordCost,
    pool: WorkerPool,
    /// A dummy hash. Passwords for unknown accounts are checked against it, so that the response time reveals nothing.
    nobody: String,
}

impl Passwords {
    pub fn new(cost: PasswordCost) -> Passwords {
        Passwords { cost, pool: WorkerPool::new(POOL), nobody: hash(cost, &rand::random::<[u8; 16]>(), &[]) }
    }

    /// Returns the PHC string of a password.
    pub async fn hash(&self, password: String) -> Result<String, ApiError> {
        let cost = self.cost;
        let mark = if is_short_for_operator(&password) { SHORT_MARK } else { &[] };
        self.pool.run(None, move || hash(cost, password.as_bytes(), mark)).await
    }

    /// Returns whether `password` matches `phc`, in any form in which keyboards type it. Without a `phc` it returns
    /// `false`, after the same amount of work.
    pub async fn matches(&self, password: String, phc: Option<String>) -> Result<bool, ApiError> {
        let (known, phc) = (phc.is_some(), phc.unwrap_or_else(|| self.nobody.clone()));
        let cost = self.cost;
        let forms = accepted(&password);
        let is_one = move |form: &String| cost.argon2(&[]).verify_password(form.as_bytes(), phc.as_str()).is_ok();
        let matches = self.pool.run(None, move || forms.iter().any(is_one)).await?;
        Ok(known && matches)
    }
}

fn hash(cost: PasswordCost, password: &[u8], mark: &[u8]) -> String {
    let salt: [u8; 16] = rand::random();
    cost.argon2(mark).hash_password_with_salt(password, &salt).expect("a salt of 16 bytes is allowed").to_string()
}
