use std::time::SystemTime;

use super::*;
use crate::backup::fixtures::{A, B, C, date, empty_store, parent, put, put_segment, restore};
use crate::backup::lineages;
use crate::backup::plan::{Plan, Wanted};
use crate::failure::Exit;

/// Asks the family of `cluster`, and returns the wait without spending it.
async fn ask<'a>(
    store: &'a Store,
    cluster: &'a str,
    claim: Option<&Claim<'_>>,
    may_be_read_only: bool,
) -> Result<(Silence<'a>, Duration), Failure> {
    let mut silence = Silence::new(store, Catalog::default(), cluster);
    let wait = silence.ask(claim, may_be_read_only).await?;
    Ok((silence, wait))
}

async fn take_over(store: &Store, from: &str, to: &str) -> u16 {
    ask(store, from, None, false).await.unwrap().0.take_over(to).await.unwrap();
    restore(store, from, to).await
}

async fn replaced(store: &Store) -> Vec<(char, char)> {
    let letter = |id: &str| id.chars().next().unwrap();
    successors(store).await.unwrap().iter().map(|(cluster, successor)| (letter(cluster), letter(successor))).collect()
}

#[tokio::test]
async fn any_trace_of_a_relative_before_the_takeover_rejects_it() {
    let (dir, store) = empty_store().await;
    put(&store, A, 0, 10, &[]).await;
    put(&store, B, take_over(&store, A, B).await, 11, &[]).await;
    respond(&store, B).await.unwrap();
    for trace in ["response", "backup", "segment"] {
        date(&dir.path().join("backups"), SystemTime::UNIX_EPOCH);
        let (silence, wait) = ask(&store, A, None, false).await.unwrap();
        assert_eq!(wait, RESPONSE_WAIT);
        assert!(matches!(notice(&store, B).await, Ok(Some(Notice::Question(_)))));
        match trace {
            "response" => respond(&store, B).await.unwrap(),
            "backup" => drop(put(&store, B, 1, 12, &[]).await),
            _ => put_segment(&store, B, 13, 20).await,
        }
        let rejected = silence.take_over(C).await.unwrap_err();
        assert!(rejected.exit == Exit::Refused && rejected.message.contains(B), "{trace}: {rejected}");
    }
    assert_eq!(replaced(&store).await, [('a', 'b')]);
}

#[tokio::test]
async fn a_takeover_replaces_the_whole_family_and_no_other_shop() {
    let (_dir, store) = empty_store().await;
    let other = "d".repeat(32);
    put(&store, A, 0, 10, &[]).await;
    put(&store, &other, 0, 20, &[]).await;
    respond(&store, &other).await.unwrap();
    take_over(&store, A, B).await;
    assert_eq!(ask(&store, A, None, false).await.unwrap().1, Duration::ZERO, "none of them has a node to wait for");
    take_over(&store, A, C).await;
    assert_eq!(replaced(&store).await, [('a', 'b'), ('b', 'c')]);
}

#[tokio::test]
async fn later_writes_of_a_replaced_cluster_change_nothing() {
    let (dir, store) = empty_store().await;
    let newest = async || Plan::make(&store, Wanted::default()).await.unwrap().name;
    let of_a = put(&store, A, 0, 10, &[]).await;
    let lineage = take_over(&store, A, B).await;
    assert_eq!(newest().await, of_a, "its successor has no backup yet");
    let of_b = put(&store, B, lineage, 11, &[]).await;
    put_segment(&store, A, 11, 20).await;
    date(&dir.path().join("archive").join(A), SystemTime::now() + Duration::from_secs(60));
    assert_eq!(newest().await, of_b);
    put(&store, A, 0, 20, &[]).await;
    assert_eq!((newest().await, replaced(&store).await), (of_b, vec![('a', 'b')]));
    assert_eq!(Catalog::read(&store).await.unwrap().successor(&store, B).await, Ok(None));
}

#[tokio::test]
async fn giving_a_cluster_up_stops_it_and_frees_the_one_that_is_kept() {
    let (_dir, store) = empty_store().await;
    put(&store, A, 0, 10, &[]).await;
    put(&store, B, take_over(&store, A, B).await, 11, &[]).await;
    for (given_up, kept, expected) in [(B, A, ('b', 'a')), (A, B, ('a', 'b'))] {
        given_up::record(&store, &[given_up], kept).await.unwrap();
        let catalog = Catalog::read(&store).await.unwrap();
        assert_eq!((replaced(&store).await, catalog.heads()), (vec![expected], vec![kept]));
        assert_eq!(catalog.successor(&store, kept).await, Ok(None));
    }
}

#[tokio::test]
async fn only_the_last_takeover_is_handed_back() {
    let (_dir, store) = empty_store().await;
    let handed_back = async |cluster| hand_back(&store, &Catalog::read(&store).await.unwrap(), cluster).await.unwrap();
    let of_a = put(&store, A, 0, 10, &[]).await;
    put(&store, B, take_over(&store, A, B).await, 11, &[]).await;
    take_over(&store, B, C).await;
    assert_eq!(current_notice(&store, A).await, Ok(Some(Notice::ReplacedBy(C.into()))));
    assert!(handed_back(B).await.is_empty());
    assert_eq!(handed_back(C).await, [B]);
    assert_eq!(replaced(&store).await, [('a', 'b'), ('c', 'b')]);
    store.remove_manifest(&of_a).await.unwrap();
    handed_back(B).await;
    assert_eq!(successor(&store, B).await, Ok(None), "no predecessor has a backup");
}

#[tokio::test]
async fn a_cluster_that_reads_no_notice_is_shown_a_restore_if_it_has_archived_lately() {
    let (dir, store) = empty_store().await;
    put(&store, A, 0, 10, &[]).await;
    let claim = lineages::claim(&store, parent(A, 0, None), None).await.unwrap();
    let wait = async || ask(&store, A, Some(&claim), false).await.unwrap().1;
    assert_eq!(wait().await, Duration::ZERO, "it was backed up by hand");
    put_segment(&store, A, 5, 9).await;
    assert_eq!(wait().await, BACKUP_WAIT);
    assert!(lineages::origins(&store).await.unwrap()[0].cluster_id.is_some());
    date(&dir.path().join("backups"), SystemTime::UNIX_EPOCH);
    assert_eq!(wait().await, Duration::ZERO);
    take_over(&store, A, B).await;
    assert_eq!(replaced(&store).await, [('a', 'b')]);
}

#[tokio::test]
async fn a_store_that_takes_no_question_rejects_a_takeover_unless_the_operator_vouches() {
    let (dir, store) = empty_store().await;
    put(&store, A, 0, 10, &[]).await;
    respond(&store, A).await.unwrap();
    // Root can write despite permissions, but not in place of a directory.
    std::fs::create_dir(dir.path().join(path(A, NOTICE))).unwrap();
    let rejected = ask(&store, A, None, false).await.err().unwrap();
    assert!(rejected.message.contains("--lineage"), "{rejected}");
    assert_eq!(ask(&store, A, None, true).await.unwrap().0.take_over(B).await, Ok(()));
}

#[tokio::test]
async fn going_back_is_rejected_only_while_a_relative_runs_elsewhere() {
    let (_dir, store) = empty_store().await;
    put(&store, A, 0, 10, &[]).await;
    put(&store, B, restore(&store, A, B).await, 11, &[]).await;
    respond(&store, A).await.unwrap();
    assert_eq!(Silence::check_others(&store, B, Some(A.into())).await, Ok(()));
    let responds = async {
        while notice(&store, A).await.unwrap().is_none() {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        respond(&store, A).await.unwrap();
    };
    let (checked, ()) = tokio::join!(Silence::check_others(&store, B, None), responds);
    assert_eq!(checked.unwrap_err().code, ErrorCode::StillLive);
}
