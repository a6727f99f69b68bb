//! The page about three machines, followed during a sale. `growing.sh` has the buyers, the checks, and the steps that
//! the page describes in sentences.

use std::net::Ipv4Addr;

use super::first_sale::FirstSale;
use super::hosting::{Hosting, read};
use super::inside;
use crate::operating::blocks;

/// A server, with the last number of its private address on the page.
#[derive(Clone, Copy)]
struct Server {
    name: &'static str,
    number: u8,
}

const FIRST: Server = Server { name: "first", number: 1 };
const SECOND: Server = Server { name: "second", number: 2 };
const THIRD: Server = Server { name: "third", number: 3 };
const REPLACEMENT: Server = Server { name: "replacement", number: 1 };
/// The machine of the buyers, which is not in the private network.
const VISITOR: &str = "visitor";

impl Server {
    fn private_address(self) -> Ipv4Addr {
        Ipv4Addr::new(10, 0, 0, self.number)
    }
}

/// The blocks of commands of the page, in its order.
struct Page {
    settings: String,
    certificates: String,
    pack: String,
    unpack: String,
    broker: String,
    start: String,
    add: String,
    replace: String,
    remove: String,
    lone_broker: String,
}

impl Page {
    fn read() -> Page {
        let blocks = <[String; 11]>::try_from(blocks(&read("../../docs/operating/GROWING.md"))).expect("11 blocks");
        let [settings, certificates, pack, unpack, broker, node, balancer, add, replace, remove, lone_broker] = blocks;
        let start = node + &balancer;
        Page { settings, certificates, pack, unpack, broker, start, add, replace, remove, lone_broker }
    }
}

struct Shop {
    hosting: Hosting,
    first_sale: FirstSale,
    page: Page,
}

impl Shop {
    /// Makes a server in the private network, and returns its public address.
    fn rent(&mut self, server: Server) -> Ipv4Addr {
        let address = self.hosting.add_machine(server.name);
        self.hosting.network.add_address(server.name, server.private_address());
        address
    }

    fn run(&self, machine: &str, commands: &str) {
        self.hosting.run(machine, &(read("tests/system/namespaces/growing.sh") + commands));
    }

    /// Runs commands in a new login on a server.
    fn on(&self, server: Server, commands: &str) {
        self.run(server.name, &format!("log_in\n{}ME={}\n{commands}", self.page.settings, server.private_address()));
    }

    fn visit(&self, commands: &str) {
        self.run(VISITOR, &format!("{}{}{commands}", self.first_sale.settings, self.page.settings));
    }

    /// Runs a step of the page, and waits until a purchase that has begun afterwards is accepted.
    fn follow(&self, server: Server, step: &str) {
        self.on(server, step);
        self.visit("sales_go_on");
    }

    fn copy_files(&self, from: Server, to: Server) {
        self.on(from, &format!("{}mv holdfast.tar /desk", self.page.pack));
        self.on(to, &format!("mv /desk/holdfast.tar .\n{}{}", self.first_sale.install, self.page.unpack));
    }

    fn open_on_one_machine(&mut self) {
        let address = self.rent(FIRST);
        self.hosting.add_machine(VISITOR);
        self.hosting.add_record(address);
        self.run(FIRST.name, &self.first_sale.up_to_a_sale());
        self.visit("start_buyers; sales_go_on");
    }

    fn grow(&mut self) {
        let addresses = [SECOND, THIRD].map(|server| self.rent(server));
        self.follow(FIRST, &format!("{}mv authority /desk", self.page.certificates));
        self.copy_files(FIRST, SECOND);
        self.copy_files(FIRST, THIRD);
        for server in [SECOND, THIRD, FIRST] {
            self.follow(server, &self.page.broker);
        }
        for server in [FIRST, SECOND, THIRD] {
            self.follow(server, &self.page.start);
        }
        self.follow(FIRST, &self.page.add);
        for address in addresses {
            self.hosting.add_record(address);
        }
        for server in [FIRST, SECOND, THIRD] {
            self.on(server, "serves_the_whole_shop");
        }
    }

    fn lose_the_first_machine(&mut self) {
        self.follow(FIRST, "eventually take_leadership");
        self.hosting.destroy(FIRST.name);
        self.visit("sales_go_on");
        self.hosting.remove_record(FIRST.name);
        self.visit("sales_go_on; nothing_is_lost; a_restore_has_the_orders");
    }

    fn replace_it(&mut self) {
        let address = self.rent(REPLACEMENT);
        self.copy_files(THIRD, REPLACEMENT);
        for step in [&self.page.broker, &self.page.start, &self.page.replace] {
            self.follow(REPLACEMENT, step);
        }
        self.hosting.add_record(address);
        self.on(REPLACEMENT, "serves_the_whole_shop");
    }

    fn shrink(&mut self) {
        self.follow(SECOND, &self.page.remove);
        for server in [REPLACEMENT, THIRD] {
            self.hosting.destroy(server.name);
            self.hosting.remove_record(server.name);
        }
        self.follow(SECOND, &format!("{}{}serves_the_whole_shop", self.page.lone_broker, self.page.start));
        self.visit("stop_buyers; nothing_is_lost");
        self.on(SECOND, &format!("{}{}retire_keys_of_no_member 3", self.first_sale.settings, self.first_sale.checks));
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shop_grows_loses_its_first_machine_and_shrinks() {
    let test = "namespaces::growing::a_shop_grows_loses_its_first_machine_and_shrinks";
    let Some(directory) = inside::directory(test) else { return };
    let Some(hosting) = Hosting::start(directory).await else { return };
    let mut shop = Shop { first_sale: FirstSale::read(&hosting), page: Page::read(), hosting };
    shop.open_on_one_machine();
    shop.grow();
    shop.lose_the_first_machine();
    shop.replace_it();
    shop.shrink();

    let charges = shop.hosting.provider.charges().await;
    let accepted = std::fs::read_to_string(shop.hosting.desk.join("accepted")).expect("the buyers' list");
    for order in accepted.lines().filter_map(|line| line.split(' ').next()) {
        let of_order = charges.iter().filter(|charge| charge.order.as_deref() == Some(order));
        let captures: Vec<(bool, u32)> = of_order.map(|charge| (charge.captured, charge.captures)).collect();
        assert_eq!(captures, [(true, 1)], "order {order} is charged once");
    }
}
