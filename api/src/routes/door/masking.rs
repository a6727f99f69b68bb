//! Email addresses as gates show them: enough to tell guests apart, and too little to write to one.

/// Returns the first character of the mailbox and of the domain, and the top-level domain: `a•••@e•••.com`.
pub fn masked(address: &str) -> String {
    let Some((mailbox, domain)) = address.rsplit_once('@') else { return String::new() };
    let initial = |part: &str| part.chars().take(1).collect::<String>();
    let top_level = domain.rfind('.').map_or("", |at| &domain[at..]);
    format!("{}•••@{}•••{top_level}", initial(mailbox), initial(domain))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mask_keeps_two_initials_and_the_top_level_domain() {
        let addresses = ["ada.king@mail.example.com", "é@localhost", "@", ""];
        assert_eq!(addresses.map(masked), ["a•••@m•••.com", "é•••@l•••", "•••@•••", ""]);
    }
}
