//! The machines of a shop, as one of them knows them.

use std::net::{Ipv4Addr, Ipv6Addr, TcpListener};

use serde::{Deserialize, Serialize};

use super::paths;
use crate::failure::Failure;

pub const HTTP: u16 = 3000;
pub const PEER: u16 = 4000;
pub const BROKER: u16 = 4222;
pub const OPERATOR: u16 = 5000;
pub const PAYMENTS: u16 = 6000;
pub const NOTIFICATIONS: u16 = 6001;
pub const ROUTES: u16 = 6222;
pub const METRICS: u16 = 7000;
/// The broker's monitoring, which listens only on loopback.
pub const BROKER_MONITOR: u16 = 8222;
/// The ports at which the machines reach each other.
pub const PRIVATE_PORTS: &str = "80, 3000, 4000, 4222, 5000 and 6222";

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Machine {
    pub address: Ipv4Addr,
    /// The name of its broker. NATS knows its members by their names, so a successor inherits this one.
    pub broker: String,
}

impl Machine {
    pub fn at(address: Ipv4Addr) -> Machine {
        Machine { address, broker: format!("nats-{address}").replace('.', "-") }
    }
}

/// One machine on loopback, or three in a private network.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Machines {
    pub me: Ipv4Addr,
    pub all: Vec<Machine>,
    /// The directory of this machine's broker. A broker is emptied by getting another one, which cannot happen by half.
    pub broker_data: String,
}

impl Machines {
    pub fn lone(broker_data: String) -> Machines {
        Machines { me: Ipv4Addr::LOCALHOST, all: vec![Machine::at(Ipv4Addr::LOCALHOST)], broker_data }
    }

    /// Returns a lone machine whose broker begins without data.
    pub fn fresh() -> Machines {
        Machines::lone(unused_broker_data())
    }

    /// Returns three machines whose brokers are named after their addresses.
    pub fn three(me: Ipv4Addr, others: &[Ipv4Addr], broker_data: String) -> Result<Machines, Failure> {
        let mut addresses = [&[me], others].concat();
        addresses.iter().copied().try_for_each(check_address)?;
        addresses.sort();
        addresses.dedup();
        if others.len() != 2 || addresses.len() != 3 {
            return Err(Failure::usage(
                "a shop has one machine or three: name two other addresses, and this machine's with --me",
            ));
        }
        Ok(Machines { me, all: addresses.into_iter().map(Machine::at).collect(), broker_data })
    }

    /// Returns these machines with a successor in the place of another one.
    pub fn replacing(&self, old: Ipv4Addr, new: Ipv4Addr) -> Result<Machines, Failure> {
        check_address(new)?;
        if !self.others().any(|other| other == old) {
            let others: Vec<String> = self.others().map(|other| other.to_string()).collect();
            return Err(Failure::usage(format!(
                "--in-place-of {old}: the other machines are {}",
                others.join(" and ")
            )));
        }
        if new != old && self.addresses().any(|address| address == new) {
            return Err(Failure::usage(format!("{new}: this is one of the machines that stay")));
        }
        let mut machines = self.clone();
        machines.all.iter_mut().filter(|machine| machine.address == old).for_each(|machine| machine.address = new);
        Ok(machines)
    }

    pub fn is_lone(&self) -> bool {
        self.all.len() == 1
    }

    pub fn addresses(&self) -> impl Iterator<Item = Ipv4Addr> {
        self.all.iter().map(|machine| machine.address)
    }

    pub fn others(&self) -> impl Iterator<Item = Ipv4Addr> {
        self.addresses().filter(|address| *address != self.me)
    }

    /// Returns all addresses in the order in which clients try them: this machine's first.
    pub fn nearest_first(&self) -> impl Iterator<Item = Ipv4Addr> {
        std::iter::once(self.me).chain(self.others())
    }

    /// Describes the danger if an address is a public one.
    pub fn exposure(&self) -> Option<String> {
        // VPNs use the shared addresses of RFC 6598.
        let is_shared = |address: &Ipv4Addr| matches!(address.octets(), [100, 64..=127, ..]);
        let is_public = |it: &Ipv4Addr| !(it.is_private() || it.is_loopback() || it.is_link_local() || is_shared(it));
        self.addresses().find(is_public).map(|address| {
            format!(
                "{address} is not a private address. Sessions, events and the brokers' password travel between \
                 the machines without TLS, so use a private network or a VPN"
            )
        })
    }

    pub fn own_broker(&self) -> &str {
        self.all.iter().find(|machine| machine.address == self.me).map_or("", |machine| &machine.broker)
    }
}

fn check_address(address: Ipv4Addr) -> Result<(), Failure> {
    match address.is_loopback() || address.is_unspecified() || address.is_multicast() || address.is_broadcast() {
        true => Err(Failure::usage(format!("{address}: not the address of a machine in a private network"))),
        false => Ok(()),
    }
}

/// Returns whether this machine has the address.
pub fn is_here(address: Ipv4Addr) -> bool {
    TcpListener::bind((address, 0)).is_ok()
}

/// Returns whether this machine can listen on IPv6.
pub fn has_ipv6() -> bool {
    TcpListener::bind((Ipv6Addr::UNSPECIFIED, 0)).is_ok()
}

/// Returns a directory for a broker that none has used on this machine.
pub fn unused_broker_data() -> String {
    let mut names = (1..).map(|number| format!("{}/store-{number}", paths::BROKER_DATA));
    names.find(|name| !std::path::Path::new(name).exists()).expect("a directory has a bounded number of files")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn host(number: u8) -> Ipv4Addr {
        Ipv4Addr::new(10, 0, 0, number)
    }

    #[test]
    fn a_shop_has_three_different_machines_or_one() {
        let three = |others: &[Ipv4Addr]| Machines::three(host(2), others, String::new());
        assert_eq!(Vec::from_iter(three(&[host(3), host(1)]).unwrap().nearest_first()), [host(2), host(1), host(3)]);
        let too_many = [host(1), host(3), host(4)];
        for others in [&[host(1)][..], &[host(1), host(2)], &too_many, &[host(1), Ipv4Addr::LOCALHOST]] {
            assert!(three(others).is_err(), "{others:?}");
        }
    }

    #[test]
    fn a_public_address_is_named() {
        let exposure =
            |other: [u8; 4]| Machines::three(host(1), &[host(2), other.into()], String::new()).unwrap().exposure();
        assert_eq!([[192, 168, 0, 3], [172, 16, 0, 3], [100, 64, 0, 3]].map(exposure), [None, None, None]);
        assert!(exposure([203, 0, 113, 3]).unwrap().contains("203.0.113.3 is not a private address"));
        assert_eq!(Machines::lone(String::new()).exposure(), None);
    }

    #[test]
    fn a_successor_inherits_the_name_of_the_broker() {
        let machines = Machines::three(host(2), &[host(1), host(3)], String::new()).unwrap();
        let successor = Machine { address: host(4), broker: "nats-10-0-0-1".into() };
        assert_eq!(machines.replacing(host(1), host(4)).unwrap().all[0], successor);
        assert_eq!(machines.replacing(host(1), host(1)).unwrap(), machines);
        for (old, new) in [(2, 4), (5, 4), (1, 3), (1, 2)] {
            assert!(machines.replacing(host(old), host(new)).is_err(), "{new} in place of {old}");
        }
    }
}
