//! Functions for Weir in Rust. docs/spec/wasm.md describes the calling convention.

use std::alloc::{GlobalAlloc, Layout};
use std::cell::UnsafeCell;
use std::{ptr, slice, str};

const HEAP_BYTES: usize = 96 << 10;

/// A bump allocator. Weir resets the memory after each call, so nothing needs to be freed. The
/// default allocator works too, but it grows the memory in every call, which costs far more.
struct Arena {
    used: UnsafeCell<usize>,
    bytes: UnsafeCell<[u8; HEAP_BYTES]>,
}

// SAFETY: a module has only one thread.
unsafe impl Sync for Arena {}

unsafe impl GlobalAlloc for Arena {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        let base = self.bytes.get() as usize;
        let start = (base + *self.used.get() + layout.align() - 1) & !(layout.align() - 1);
        if start + layout.size() > base + HEAP_BYTES {
            return ptr::null_mut();
        }
        *self.used.get() = start + layout.size() - base;
        start as *mut u8
    }

    unsafe fn dealloc(&self, _: *mut u8, _: Layout) {}
}

#[global_allocator]
static ARENA: Arena = Arena { used: UnsafeCell::new(0), bytes: UnsafeCell::new([0; HEAP_BYTES]) };

#[link(wasm_import_module = "weir")]
extern "C" {
    #[link_name = "fail"]
    fn weir_fail(sqlstate: *const u8, message: *const u8, length: usize) -> !;
}

fn fail(sqlstate: &[u8; 5], message: &str) -> ! {
    unsafe { weir_fail(sqlstate.as_ptr(), message.as_ptr(), message.len()) }
}

/// Weir calls this for the memory in which it passes arguments and sums.
#[no_mangle]
pub unsafe extern "C" fn weir_alloc(size: usize) -> *mut u8 {
    let address = ARENA.alloc(Layout::from_size_align_unchecked(size, 16));
    if address.is_null() {
        fail(b"22001", "argument is too long");
    }
    address
}

const NULL: u64 = u64::MAX;

fn returned(bytes: Vec<u8>) -> u64 {
    let bytes = bytes.leak();
    (bytes.as_ptr() as u64) << 32 | bytes.len() as u64
}

/// luhn(bigint) RETURNS boolean STRICT: whether a card number has the right check digit.
#[no_mangle]
pub extern "C" fn luhn(mut number: i64) -> bool {
    if number < 0 {
        fail(b"22023", "card number is negative");
    }
    let (mut sum, mut factor) = (0, 1);
    while number > 0 {
        let digit = number % 10 * factor;
        sum += if digit > 9 { digit - 9 } else { digit };
        factor = 3 - factor;
        number /= 10;
    }
    sum % 10 == 0
}

/// slug(text) RETURNS text STRICT: the ASCII words in lower case, joined by hyphens, or NULL.
#[no_mangle]
pub unsafe extern "C" fn slug(address: *const u8, length: usize) -> u64 {
    let text = str::from_utf8_unchecked(slice::from_raw_parts(address, length));
    let mut slug = String::with_capacity(length);
    for word in text.split(|c: char| !c.is_ascii_alphanumeric()).filter(|w| !w.is_empty()) {
        if !slug.is_empty() {
            slug.push('-');
        }
        slug.push_str(word);
    }
    if slug.is_empty() {
        return NULL;
    }
    slug.make_ascii_lowercase();
    returned(slug.into_bytes())
}

/// vwap(price bigint, quantity integer) RETURNS double precision STRICT: the volume-weighted
/// average price. Its two sums are the turnover and the volume.
#[no_mangle]
pub extern "C" fn vwap_sums() -> i32 {
    2
}

#[no_mangle]
pub extern "C" fn vwap_map(price: i64, quantity: i32, terms: &mut [i128; 2]) {
    *terms = [price as i128 * quantity as i128, quantity as i128];
}

static mut NO_VOLUME: bool = false;

#[no_mangle]
pub unsafe extern "C" fn vwap_final(sums: &[i128; 2]) -> f64 {
    NO_VOLUME = sums[1] == 0;
    sums[0] as f64 / sums[1] as f64
}

#[no_mangle]
pub unsafe extern "C" fn vwap_final_is_null() -> bool {
    NO_VOLUME
}
