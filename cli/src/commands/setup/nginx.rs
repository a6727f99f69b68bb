//! The configuration of nginx: the shipped example with a shop's names, in a main file of its own.
//!
//! Debian's main file allows too few connections, because each buyer in the checkout keeps one open. An edit there
//! would make an upgrade of nginx ask a question.

use super::machines::{self, Machines};
use super::paths;
use super::shop_file::Shop;

const EXAMPLE: &str = include_str!("../../../../deploy/balancers/nginx.conf");
/// Longer than a payment's wait and than the interval of a live stream's keep-alive. nginx's default is a minute.
const HANGING_S: u32 = 25;
/// nginx's default has room for names of 46 characters. It is changed only for a domain that comes near that, because
/// nginx rejects a second such line in the operator's own files.
const SHORT_DOMAIN_MAX: usize = 40;

/// Returns the lines of a drop-in that give Debian's unit this configuration.
pub fn commands() -> String {
    let nginx = format!("/usr/sbin/nginx -c {}", paths::NGINX_CONFIG);
    format!(
        "ExecStartPre=\nExecStartPre={nginx} -t -q\nExecStart=\nExecStart={nginx}\n\
         ExecReload=\nExecReload={nginx} -s reload\n"
    )
}

/// Returns the main file. It listens on IPv6 too if this machine has that, because nginx would not start otherwise.
pub fn config(shop: &Shop, machines: &Machines, is_open: bool) -> String {
    config_for(shop, machines, is_open, machines::has_ipv6())
}

fn config_for(shop: &Shop, machines: &Machines, is_open: bool, has_ipv6: bool) -> String {
    let (domain, webroot) = (&shop.domain, paths::WEBROOT);
    let challenges: String = machines.addresses().map(|address| format!("server {address}:80 max_fails=0; ")).collect();
    let long_names = if domain.len() > SHORT_DOMAIN_MAX { "server_names_hash_bucket_size 512;\n" } else { "" };
    let ipv6 = if has_ipv6 { "\n    listen [::]:80;" } else { "" };
    format!(
        r#"user www-data;
worker_processes auto;
worker_rlimit_nofile 32768;
worker_shutdown_timeout 60s;
pid /run/nginx.pid;
error_log /var/log/nginx/error.log;
include /etc/nginx/modules-enabled/*.conf;
events {{ worker_connections 16384; }}

http {{
include /etc/nginx/mime.types;
server_tokens off;
ssl_protocols TLSv1.2 TLSv1.3;
{long_names}
{}
access_log /var/log/nginx/access.log holdfast;

# Each machine gets its own public certificate, and Let's Encrypt may ask any of them for the challenge.
upstream challenges {{ {challenges}}}
server {{
    listen 80;
    server_name challenges;
    location /.well-known/acme-challenge/ {{ root {webroot}; }}
    location / {{ return 404; }}
}}
server {{
    listen 80;{ipv6}
    server_name {domain};
    error_log /var/log/nginx/error.log emerg;
    location /.well-known/acme-challenge/ {{
        proxy_pass http://challenges;
        proxy_connect_timeout 2s;
        proxy_next_upstream error timeout http_404;
    }}
    location / {{ return 301 https://{domain}$request_uri; }}
}}

include /etc/nginx/conf.d/*.conf;
include /etc/nginx/sites-enabled/*;
}}
"#,
        site(shop, machines, is_open, has_ipv6)
    )
}

/// Returns the example without its comments, and with the shop's names in place of its own.
fn site(shop: &Shop, machines: &Machines, is_open: bool, has_ipv6: bool) -> String {
    let (shared, _) = EXAMPLE.split_once("\nserver {").expect("the example ends with its server");
    let server = |address, options: &str| format!("    server {address}:{} {options};\n", machines::HTTP);
    let adapted = |line: &str| match line.trim() {
        comment if comment.starts_with('#') => String::new(),
        "server node-1.internal:3000 max_fails=0;" if machines.is_lone() => server(machines.me, "max_fails=0"),
        // After a failure of this machine's node, only one request in 15 seconds tries it.
        "server node-1.internal:3000 max_fails=0;" => server(machines.me, "max_fails=1 fail_timeout=15s"),
        "server node-2.internal:3000 max_fails=0;" => {
            machines.others().map(|other| server(other, "max_fails=0 backup")).collect()
        }
        "server node-3.internal:3000 max_fails=0;" => String::new(),
        "proxy_connect_timeout 2s;" if !machines.is_lone() => format!("{line}\n    proxy_read_timeout {HANGING_S}s;\n"),
        "set_real_ip_from 192.0.2.0/24;" => {
            shop.nginx.cdn_networks.iter().map(|network| format!("    set_real_ip_from {network};\n")).collect()
        }
        "listen 443 ssl;" if has_ipv6 => format!("{line}\n    listen [::]:443 ssl;\n"),
        "server_name tickets.example.org;" => format!("    server_name {};\n", shop.domain),
        _ => format!("{line}\n")
            .replace("node-1.internal", &machines.me.to_string())
            .replace("payments.internal", &machines.me.to_string())
            .replace("/etc/nginx/public.pem", paths::PUBLIC_CERT)
            .replace("/etc/nginx/public-key.pem", paths::PUBLIC_KEY),
    };
    if is_open { EXAMPLE } else { shared }.lines().map(adapted).collect()
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;
    use crate::commands::setup::shop_file::{ShopFile, example};

    #[test]
    fn no_name_of_the_example_is_left() {
        let typed = example().replace("tickets.example.org", "shop.test") + "[nginx]\ncdn-networks = ['2001:db8::/32']";
        let shop = ShopFile::parse(typed).unwrap().shop;
        let [me, others @ ..] = [2, 1, 3].map(|number| Ipv4Addr::new(10, 0, 0, number));
        let machines = Machines::three(me, &others, String::new()).unwrap();
        let open = config(&shop, &machines, true);
        for placeholder in [".internal", ".example.org", "192.0.2.", "/etc/nginx/public"] {
            assert!(!open.contains(placeholder), "{placeholder}");
        }
        for line in ["10.0.0.2:3000 max_fails=1", "10.0.0.3:3000 max_fails=0 backup", "read_timeout", "2001:db8::/32"] {
            assert!(open.contains(line), "{line}");
        }
        assert!(open.contains("listen 443") && !config(&shop, &machines, false).contains("listen 443"));
        assert!(open.contains("location /healthz {\n        proxy_pass http://10.0.0.2:3000;\n    }"), "{open}");
    }

    #[test]
    fn a_long_domain_has_room_and_ipv6_is_served_if_the_machine_has_it() {
        let config = |domain: &str, has_ipv6| {
            let shop = ShopFile::parse(example().replace("tickets.example.org", domain)).unwrap().shop;
            config_for(&shop, &Machines::lone(String::new()), true, has_ipv6)
        };
        let long = config("tickets.a-regional-theatre-in-the-far.example.org", true);
        let short = config("tickets.example.org", false);
        for line in ["server_names_hash_bucket_size 512;", "listen [::]:80;", "listen [::]:443 ssl;"] {
            assert!(long.contains(line) && !short.contains(line), "{line}");
        }
    }
}
