// Package embedded implements the functions that run a program stored in a [blob.Blob], such as a
// model.
//
// Such a function has a hidden name with a prefix, such as "model:predict(bytea,float8,text)", and
// [Find] constructs it from that name. Its first argument is an expr.Blob, which is encoded as a
// hash and linked to the catalog's blob after decoding. The function receives that blob as
// fn.Context.Blob, compiles it through [blob.Compiled], and charges each call with
// fn.Context.Prepay before it does the work.
//
// A blob gets into the catalog by the statement UPLOAD BLOB (see client.UploadStatements), and
// stays while the body of a function or the plan of a view contains its hash. The statement that
// creates a model or a function names the hash, which the binder resolves, and pays for
// compiling the blob. Decoded plans are linked by plan.Link, and the binder links what it inlines.
//
// A proof file can pair any function with any blob and any arguments, so a function must fail its
// row rather than panic if they do not fit.
package embedded
