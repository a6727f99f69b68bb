//! One node of a cluster on loopback.

use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use crate::ports::free_addresses;
use crate::process::{self, Guarded, StartError};

pub struct Member {
    pub http: SocketAddr,
    pub peer: SocketAddr,
    pub operator: SocketAddr,
    pub data: PathBuf,
    /// The file with the node's output.
    pub log: PathBuf,
    /// Variables of the node's environment.
    pub env: Vec<(&'static str, String)>,
    /// The flags that the other nodes do not have.
    pub own_flags: Vec<String>,
    /// `None` while it is stopped.
    pub process: Option<Guarded>,
}

impl Member {
    /// Returns the flags of a node that joins the first of `earlier`, or else begins a cluster.
    pub fn joining(earlier: &[Member]) -> Vec<String> {
        earlier.first().map_or(vec!["--bootstrap".into()], |first| vec!["--join".into(), first.operator.to_string()])
    }

    /// Chooses a node's addresses and files.
    pub fn plan(dir: &Path, number: usize, own_flags: Vec<String>) -> io::Result<Member> {
        std::fs::create_dir_all(dir)?;
        let [http, peer, operator] = free_addresses()?;
        let (data, log) = (dir.join(format!("node-{number}")), dir.join(format!("node-{number}.log")));
        Ok(Member { http, peer, operator, data, log, env: Vec::new(), own_flags, process: None })
    }

    /// Starts the node, which must be stopped.
    pub fn start(&mut self, program: &Path, flags: &[String]) -> Result<&mut Guarded, StartError> {
        assert!(self.process.is_none(), "only a stopped node is started");
        let mut command = process::command(program);
        command.envs(self.env.clone()).args(["serve", "--data"]).arg(&self.data);
        for (flag, address) in [("--http", self.http), ("--peer", self.peer), ("--operator", self.operator)] {
            command.args([flag, &address.to_string()]);
        }
        command.arg("--stop-with-stdin").args(&self.own_flags).args(flags);
        let process = Guarded::spawn(command, None, &self.log).map_err(|error| StartError::of(program, error))?;
        Ok(self.process.insert(process))
    }

    pub fn is_running(&self) -> bool {
        self.process.is_some()
    }

    pub fn pid(&self) -> Option<u32> {
        self.process.as_ref().map(Guarded::pid)
    }
}
