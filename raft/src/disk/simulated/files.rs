//! A simulated disk as a data directory, with the simulated engine.
//!
//! It is separate from the disk itself, because the engine is built on the disk, and this module opens engines.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use bytes::Bytes;
use rand::RngExt;

use super::SimDisk;
use super::image::{Fate, File, FileId, Image, check_room, power_lost, prefix};
use crate::disk::{Disk, OpenFile};
use crate::engine::simulated::SimEngine;
use crate::engine::{EngineError, Purpose, SharedEngine};

/// A file of a simulated disk that stays open.
#[derive(Debug)]
struct SimFile {
    disk: SimDisk,
    path: String,
}

impl OpenFile for SimFile {
    /// Overwrites the content. If the power fails meanwhile, a part of the bytes may be written.
    fn overwrite(&self, content: &[u8]) -> io::Result<()> {
        let mut image = self.disk.alive()?;
        if image.sync_error {
            return Err(io::Error::other("injected: sync failed"));
        }
        let fails_now = image.power_fails_at == Some(image.changes);
        let fate = image.change();
        let bytes = match &fate {
            Ok(_) => content.len(),
            Err(_) if fails_now => image.rng.random_range(0..=content.len()),
            Err(_) => 0,
        };
        let file = image.file_mut(&self.path);
        assert_eq!(file.content.len(), content.len(), "a file is overwritten as a whole");
        file.content[..bytes].copy_from_slice(&content[..bytes]);
        match fate? {
            Fate::Happens => Ok(()),
            Fate::HappensUnseen => Err(power_lost()),
        }
    }
}

impl Disk for SimDisk {
    fn open_engine(&self, path: &str, purpose: Purpose) -> Result<SharedEngine, EngineError> {
        Ok(Arc::new(SimEngine::open(self.clone(), path, purpose)?))
    }

    fn open_engine_read_only(&self, path: &str, purpose: Purpose) -> Result<SharedEngine, EngineError> {
        Ok(Arc::new(SimEngine::read(self.clone(), path, purpose)?))
    }

    fn read(&self, path: &str) -> io::Result<Option<Bytes>> {
        match self.alive()?.file(path) {
            Ok(file) => Ok(Some(Bytes::copy_from_slice(&file.content))),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(error) => Err(error),
        }
    }

    fn read_at(&self, path: &str, offset: u64, bytes: usize) -> io::Result<Bytes> {
        let image = self.alive()?;
        let content = &image.file(path)?.content;
        let from = usize::try_from(offset).unwrap_or(usize::MAX).min(content.len());
        let to = from.saturating_add(bytes).min(content.len());
        Ok(Bytes::copy_from_slice(&content[from..to]))
    }

    fn replace(&self, path: &str, content: &[u8]) -> io::Result<()> {
        self.change(|image| {
            if image.sync_error {
                return Err(io::Error::other("injected: sync failed"));
            }
            check_room(image, content.len())?;
            image.next_file += 1;
            let id = image.next_file;
            image.files.insert(id, File { content: content.to_vec(), synced: content.len() });
            image.names.insert(path.to_string(), id);
            image.durable_names.insert(path.to_string(), id);
            image.forget_unnamed();
            Ok(())
        })
    }

    fn keep_open(&self, path: &str) -> io::Result<Box<dyn OpenFile>> {
        self.alive()?.file(path)?;
        Ok(Box::new(SimFile { disk: self.clone(), path: path.to_string() }))
    }

    fn append(&self, path: &str, content: &[u8]) -> io::Result<()> {
        self.change(|image| {
            check_room(image, content.len())?;
            image.file_mut(path).content.extend_from_slice(content);
            Ok(())
        })
    }

    fn list(&self, dir: &str) -> io::Result<Vec<String>> {
        let image = self.alive()?;
        let below = prefix(dir);
        let mut names: Vec<String> = Image::under(&image.names, dir)
            .into_iter()
            .map(|(name, _)| name[below.len()..].split('/').next().unwrap_or_default().to_string())
            .collect();
        names.dedup();
        Ok(names)
    }

    fn file_bytes(&self, path: &str) -> io::Result<u64> {
        Ok(self.alive()?.file(path)?.content.len() as u64)
    }

    fn sync_dir(&self, dir: &str) -> io::Result<()> {
        self.change(|image| {
            if image.sync_error {
                return Err(io::Error::other("injected: sync failed"));
            }
            image.sync_under(dir);
            Ok(())
        })
    }

    fn rename_dir(&self, from: &str, to: &str) -> io::Result<()> {
        self.change(|image| {
            let renamed = |names: &mut BTreeMap<String, FileId>| {
                let file = names.get(from).map(|id| (from.to_string(), *id));
                for (name, id) in Image::under(names, from).into_iter().chain(file) {
                    names.remove(&name);
                    names.insert(format!("{to}{}", &name[from.len()..]), id);
                }
            };
            renamed(&mut image.names);
            renamed(&mut image.durable_names);
            Ok(())
        })
    }

    fn remove_dir(&self, dir: &str) -> io::Result<()> {
        self.change(|image| {
            let below = prefix(dir);
            image.names.retain(|name, _| !name.starts_with(&below));
            image.durable_names.retain(|name, _| !name.starts_with(&below));
            image.forget_unnamed();
            Ok(())
        })
    }

    fn remove_file(&self, path: &str) -> io::Result<()> {
        self.change(|image| {
            image.names.remove(path);
            image.durable_names.remove(path);
            image.forget_unnamed();
            Ok(())
        })
    }

    fn copy_dir(&self, from: &str, to: &str) -> io::Result<()> {
        self.change(|image| {
            for (name, id) in Image::under(&image.names, from) {
                let content = image.files[&id].content.clone();
                check_room(image, content.len())?;
                image.file_mut(&format!("{to}{}", &name[from.len()..])).content = content;
            }
            Ok(())
        })
    }
}
