//! The servers of a shop, on which the commands of the two guides run while a visitor buys.

use std::net::Ipv4Addr;

use super::hosting::{Hosting, read};
use super::inside;
use crate::operating::blocks;

/// A server, with the last number of its private address in the guide.
#[derive(Clone, Copy)]
pub struct Server {
    pub name: &'static str,
    number: u8,
}

pub const FIRST: Server = Server { name: "first", number: 1 };
pub const SECOND: Server = Server { name: "second", number: 2 };
pub const THIRD: Server = Server { name: "third", number: 3 };
pub const FOURTH: Server = Server { name: "fourth", number: 4 };
pub const FIFTH: Server = Server { name: "fifth", number: 5 };
/// A server with the private address of the first.
pub const TWIN: Server = Server { name: "twin", number: 1 };
/// The machine of the buyers, which is not in the private network.
const VISITOR: &str = "visitor";

impl Server {
    pub fn address(self) -> Ipv4Addr {
        Ipv4Addr::new(10, 0, 0, self.number)
    }
}

/// The blocks of commands of both guides.
pub struct Guides {
    pub install: String,
    pub open: String,
    pub checks: String,
    pub upgrade: String,
    pub restore: String,
    pub undo: String,
    pub invite: String,
    pub join: String,
    pub admit: String,
    pub invite_successor: String,
    pub follow_successor: String,
    pub alone: String,
}

impl Guides {
    fn read() -> Guides {
        let page = |name: &str| blocks(&read(&format!("../../docs/{name}.md")));
        let [install, open, checks, upgrade, restore, undo] =
            page("operating/FIRST-SALE").try_into().expect("six blocks");
        let [invite, join, admit, invite_successor, follow_successor, alone] =
            page("operating/GROWING").try_into().expect("six blocks");
        Guides {
            install,
            open,
            checks,
            upgrade,
            restore,
            undo,
            invite,
            join,
            admit,
            invite_successor,
            follow_successor,
            alone,
        }
    }
}

pub struct Servers {
    pub hosting: Hosting,
}

impl Servers {
    /// Returns the surroundings of a test, in its run inside the namespaces. The domain leads to the first server.
    pub async fn start(test: &str) -> Option<(Servers, Guides)> {
        let mut servers = Servers { hosting: Hosting::start(inside::directory(test)?).await? };
        servers.hosting.add_machine(VISITOR);
        let address = servers.rent(FIRST);
        servers.hosting.add_record(address);
        Some((servers, Guides::read()))
    }

    /// Makes a server in the private network, and returns its public address.
    pub fn rent(&mut self, server: Server) -> Ipv4Addr {
        let address = self.hosting.add_machine(server.name);
        self.hosting.network.add_address(server.name, server.address());
        address
    }

    /// Destroys a server, and removes its A record.
    pub fn lose(&mut self, server: Server) {
        self.hosting.destroy(server.name);
        self.hosting.remove_record(server.name);
    }

    /// Runs commands in a new login on a server.
    pub fn on(&self, server: Server, commands: &str) {
        self.hosting.run(server.name, &format!("log_in\nME={}\n{commands}", server.address()));
    }

    pub fn visit(&self, commands: &str) {
        self.hosting.run(VISITOR, commands);
    }

    /// Runs commands, and waits until a purchase that has begun afterwards is accepted.
    pub fn follow(&self, server: Server, commands: &str) {
        self.on(server, commands);
        self.visit("sales_go_on");
    }

    pub fn copy(&self, file: &str, from: Server, to: Server) {
        self.on(from, &format!("cp -p {file} /desk/carried"));
        self.on(to, &format!("mv /desk/carried $(basename {file})"));
    }

    /// Checks that each accepted payment was charged once, and each refund paid once.
    pub async fn check_money(&self) {
        let charges = self.hosting.provider.charges().await;
        let list = |name: &str| std::fs::read_to_string(self.hosting.desk.join(name)).expect("the buyers' list");
        let (accepted, refunded) = (list("accepted"), list("refunded"));
        assert!(!refunded.is_empty(), "no refund was accepted");
        for order in accepted.lines().filter_map(|line| line.split(' ').next()) {
            let of_order: Vec<_> = charges.iter().filter(|charge| charge.order.as_deref() == Some(order)).collect();
            assert_eq!(Vec::from_iter(of_order.iter().map(|charge| charge.captures)), [1], "captures of order {order}");
            // A refund whose response was lost may have been made.
            let least = if refunded.contains(order) { 100 } else { 0 };
            assert!([least, 100].contains(&of_order[0].refunded_minor), "refunds of {order}: {:?}", of_order[0]);
        }
    }
}
