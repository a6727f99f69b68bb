//! Shutdown triggers: a signal, or the end of standard input for a node that must not outlive its parent.

use std::io::Read;

use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::watch;

/// Resolves at the first SIGINT or SIGTERM.
pub async fn requested() {
    let interrupt = signal(SignalKind::interrupt());
    let terminate = signal(SignalKind::terminate());
    match (interrupt, terminate) {
        (Ok(mut interrupt), Ok(mut terminate)) => {
            tokio::select! {
                biased;
                _ = interrupt.recv() => {}
                _ = terminate.recv() => {}
            }
        }
        // Without handlers the signals end the process at once, which is safe too.
        _ => std::future::pending().await,
    }
}

/// Keeps SIGINT and SIGTERM from ending a child that ends with its parent. systemd and terminals send them to both.
pub fn leave_to_parent() {
    // A handler stays installed when its stream is dropped.
    let _ = (signal(SignalKind::interrupt()), signal(SignalKind::terminate()));
}

/// Keeps SIGHUP from ending the process. Log rotation and closed terminals send it, and certificates are reloaded anyway
/// when their files change.
pub fn survive_hangups() {
    if let Ok(mut hangup) = signal(SignalKind::hangup()) {
        tokio::spawn(async move {
            while hangup.recv().await.is_some() {
                tracing::info!(
                    "SIGHUP is ignored: certificates are reloaded when they change, and settings at a restart"
                );
            }
        });
    }
}

/// Sets a flag at the first signal, or at the end of standard input if `with_stdin`.
pub fn flag(with_stdin: bool) -> watch::Receiver<bool> {
    let (sender, receiver) = watch::channel(false);
    tokio::spawn(async move {
        tokio::select! {
            biased;
            () = requested() => {}
            () = stdin_closed(), if with_stdin => {}
        }
        sender.send_replace(true);
        // The flag can still be read later.
        std::future::pending::<()>().await;
    });
    receiver
}

/// Resolves once the flag is set.
pub async fn raised(mut flag: watch::Receiver<bool>) {
    // An error means that the sender was dropped, which is the end as well.
    let _ = flag.wait_for(|raised| *raised).await;
}

/// Resolves when standard input ends, because the parent closed it or has ended.
pub async fn stdin_closed() {
    let (sender, receiver) = tokio::sync::oneshot::channel::<()>();
    // This needs a separate thread, because a blocked read of standard input cannot be cancelled.
    let watch = std::thread::Builder::new().name("stdin".into()).spawn(move || {
        let mut sink = [0; 256];
        let mut stdin = std::io::stdin().lock();
        while matches!(stdin.read(&mut sink), Ok(1..)) {}
        drop(sender);
    });
    match watch {
        Ok(_) => drop(receiver.await),
        Err(_) => std::future::pending().await,
    }
}
