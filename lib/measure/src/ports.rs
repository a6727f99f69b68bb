//! Loopback ports for the servers that benchmarks and tests start, also from several processes at once.

use std::collections::VecDeque;
use std::io;
use std::net::{SocketAddr, TcpListener, UdpSocket};
use std::sync::Mutex;

/// The ports on which servers listen.
const PORTS: std::ops::Range<u16> = 10_000..32_000;
const PORT_TRIES_MAX: usize = 100;
/// The number of ports that a process keeps reserved. The oldest reservation ends first.
const RESERVED_MAX: usize = 64;

/// Returns different free addresses. An unrelated program may take one first, and the server then reports that.
pub fn free_addresses<const N: usize>() -> io::Result<[SocketAddr; N]> {
    // All are held until all are found, so that they differ.
    let listeners = [(); N].map(|()| free_port());
    let mut addresses = [SocketAddr::from(([127, 0, 0, 1], 0)); N];
    for (address, listener) in addresses.iter_mut().zip(listeners) {
        *address = listener?.local_addr()?;
    }
    Ok(addresses)
}

/// Returns a port below the ephemeral range, so that no outgoing connection takes it before the server does.
pub fn free_port() -> io::Result<TcpListener> {
    for _ in 0..PORT_TRIES_MAX {
        match reserve(rand::random_range(PORTS)) {
            Err(error) if error.kind() == io::ErrorKind::AddrInUse => {}
            bound => return bound,
        }
    }
    TcpListener::bind("127.0.0.1:0")
}

/// Binds a port, and holds the UDP port of the same number. So no other process picks it while its server is starting or
/// stopped.
fn reserve(port: u16) -> io::Result<TcpListener> {
    static RESERVED: Mutex<VecDeque<UdpSocket>> = Mutex::new(VecDeque::new());
    let reservation = UdpSocket::bind(("127.0.0.1", port))?;
    let listener = TcpListener::bind(("127.0.0.1", port))?;
    let mut reserved = RESERVED.lock().expect("no holder panics");
    reserved.push_front(reservation);
    reserved.truncate(RESERVED_MAX);
    Ok(listener)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_picked_port_is_free_for_its_server_and_is_not_picked_again() {
        let address = free_port().unwrap().local_addr().unwrap();
        assert_eq!(reserve(address.port()).unwrap_err().kind(), io::ErrorKind::AddrInUse);
        TcpListener::bind(address).unwrap();
    }
}
