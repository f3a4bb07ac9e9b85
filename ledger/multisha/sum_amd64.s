//go:build !purego

#include "textflag.h"

// SHA-256 (FIPS 180-4) of 16 messages, one in each 32-bit lane.
//
//	Z0-Z7    working variables a to h
//	Z8-Z11   temporaries
//	Z12      the padding marker, 0x80000000
//	Z13      message lengths in bits
//	Z14      bits from the current position to the end of each message; negative beyond it
//	Z15      shuffle that swaps the bytes of each word
//	Z16-Z31  message schedule
//	K2       lanes whose padded message includes the current block
//	0(SP)    intermediate hash values, 8 vectors
//	512(SP)  how many message bytes each lane has in the current block

// Truth tables for VPTERNLOGD.
#define XOR3 $0x96
#define CHOOSE $0xca
#define MAJORITY $0xe8

#define SPLAT(n, z) \
	MOVL $(n), AX; \
	VPBROADCASTD AX, z

// LOAD reads the block at offset DX of message i. The mask suppresses reads beyond its end.
#define LOAD(i, w) \
	MOVL (512+4*i)(SP), AX; \
	BZHIQ AX, R8, AX; \
	KMOVQ AX, K1; \
	MOVQ (24*i)(SI), AX; \
	VMOVDQU8.Z (AX)(DX*1), K1, w; \
	VPSHUFB Z15, w, w

// TRANSPOSE32 transposes the 4x4 words in each 128-bit quarter of four registers.
#define TRANSPOSE32(a, b, c, d) \
	VPUNPCKLDQ b, a, Z8; \
	VPUNPCKHDQ b, a, Z9; \
	VPUNPCKLDQ d, c, Z10; \
	VPUNPCKHDQ d, c, Z11; \
	VPUNPCKLQDQ Z10, Z8, a; \
	VPUNPCKHQDQ Z10, Z8, b; \
	VPUNPCKLQDQ Z11, Z9, c; \
	VPUNPCKHQDQ Z11, Z9, d

// TRANSPOSE128 transposes the 4x4 quarters of four registers.
#define TRANSPOSE128(a, b, c, d) \
	VSHUFI32X4 $0x44, b, a, Z8; \
	VSHUFI32X4 $0xee, b, a, Z9; \
	VSHUFI32X4 $0x44, d, c, Z10; \
	VSHUFI32X4 $0xee, d, c, Z11; \
	VSHUFI32X4 $0x88, Z10, Z8, a; \
	VSHUFI32X4 $0xdd, Z10, Z8, b; \
	VSHUFI32X4 $0x88, Z11, Z9, c; \
	VSHUFI32X4 $0xdd, Z11, Z9, d

// MARK sets the padding marker in the lanes whose message ends in word w, and advances by Z9 bits.
// A shift count outside 0 to 31 yields zero.
#define MARK(w) \
	VPSRLVD Z14, Z12, Z8; \
	VPORD Z8, w, w; \
	VPSUBD Z9, Z14, Z14

// SIGMA adds to sum the exclusive or of two rotations of x and a third rotation or shift.
#define SIGMA(x, r1, r2, OP, r3, sum) \
	VPRORD $r1, x, Z8; \
	VPRORD $r2, x, Z9; \
	OP $r3, x, Z10; \
	VPTERNLOGD XOR3, Z10, Z9, Z8; \
	VPADDD Z8, sum, sum

#define ROUND(a, b, c, d, e, f, g, h, w, i) \
	VPADDD.BCST (4*i)(BX), h, h; \
	VPADDD w, h, h; \
	VMOVDQA32 e, Z11; \
	VPTERNLOGD CHOOSE, g, f, Z11; \
	VPADDD Z11, h, h; \
	SIGMA(e, 6, 11, VPRORD, 25, h); \
	VPADDD h, d, d; \
	VMOVDQA32 a, Z11; \
	VPTERNLOGD MAJORITY, c, b, Z11; \
	VPADDD Z11, h, h; \
	SIGMA(a, 2, 13, VPRORD, 22, h)

// EXPAND replaces word t of the schedule by word t+16, given the words t+1, t+9 and t+14.
#define EXPAND(w, w1, w9, w14) \
	VPADDD w9, w, w; \
	SIGMA(w1, 7, 18, VPSRLD, 3, w); \
	SIGMA(w14, 17, 19, VPSRLD, 10, w)

#define INIT(i, z) \
	VPBROADCASTD initial<>+(4*i)(SB), z; \
	VMOVDQU32 z, (64*i)(SP)

// ACCUMULATE adds z to hash value i in the lanes of K2, and leaves that value in z.
#define ACCUMULATE(i, z) \
	VMOVDQU32 (64*i)(SP), Z8; \
	VPADDD z, Z8, K2, Z8; \
	VMOVDQU32 Z8, (64*i)(SP); \
	VMOVDQA32 Z8, z

// STORE writes one half of every fourth digest.
#define STORE(z, at) \
	VPSHUFB Z15, z, z; \
	VEXTRACTI32X4 $0, z, (at)(DI); \
	VEXTRACTI32X4 $1, z, (at+128)(DI); \
	VEXTRACTI32X4 $2, z, (at+256)(DI); \
	VEXTRACTI32X4 $3, z, (at+384)(DI)

// func sum16(sums *[16][32]byte, messages *[16][]byte, lengths *[16]uint32, blocks int)
TEXT ·sum16(SB), 0, $576-32
	MOVQ sums+0(FP), DI
	MOVQ messages+8(FP), SI
	MOVQ lengths+16(FP), AX
	MOVQ blocks+24(FP), CX
	VPSLLD $3, (AX), Z13
	VMOVDQA32 Z13, Z14
	VBROADCASTI32X4 swap<>(SB), Z15
	SPLAT(0x80000000, Z12)
	MOVQ $-1, R8
	XORQ DX, DX
	KXNORW K2, K2, K2
	INIT(0, Z0)
	INIT(1, Z1)
	INIT(2, Z2)
	INIT(3, Z3)
	INIT(4, Z4)
	INIT(5, Z5)
	INIT(6, Z6)
	INIT(7, Z7)

block:
	VPSRAD $3, Z14, Z8
	VPXORD Z9, Z9, Z9
	VPMAXSD Z9, Z8, Z8
	SPLAT(64, Z9)
	VPMINSD Z9, Z8, Z8
	VMOVDQU32 Z8, 512(SP)
	LOAD(0, Z16)
	LOAD(1, Z17)
	LOAD(2, Z18)
	LOAD(3, Z19)
	LOAD(4, Z20)
	LOAD(5, Z21)
	LOAD(6, Z22)
	LOAD(7, Z23)
	LOAD(8, Z24)
	LOAD(9, Z25)
	LOAD(10, Z26)
	LOAD(11, Z27)
	LOAD(12, Z28)
	LOAD(13, Z29)
	LOAD(14, Z30)
	LOAD(15, Z31)
	TRANSPOSE32(Z16, Z17, Z18, Z19)
	TRANSPOSE32(Z20, Z21, Z22, Z23)
	TRANSPOSE32(Z24, Z25, Z26, Z27)
	TRANSPOSE32(Z28, Z29, Z30, Z31)
	TRANSPOSE128(Z16, Z20, Z24, Z28)
	TRANSPOSE128(Z17, Z21, Z25, Z29)
	TRANSPOSE128(Z18, Z22, Z26, Z30)
	TRANSPOSE128(Z19, Z23, Z27, Z31)

	SPLAT(32, Z9)
	MARK(Z16); MARK(Z17); MARK(Z18); MARK(Z19)
	MARK(Z20); MARK(Z21); MARK(Z22); MARK(Z23)
	MARK(Z24); MARK(Z25); MARK(Z26); MARK(Z27)
	MARK(Z28); MARK(Z29); MARK(Z30); MARK(Z31)

	// The lanes of K3 have room for the length after the marker, so they need no further block.
	SPLAT(-64, Z9)
	VPCMPGTD Z14, Z9, K3
	VMOVDQA32 Z13, K3, Z31

	LEAQ constants<>(SB), BX
	MOVQ $3, R9

rounds:
	ROUND(Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z7, Z16, 0); EXPAND(Z16, Z17, Z25, Z30)
	ROUND(Z7, Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z17, 1); EXPAND(Z17, Z18, Z26, Z31)
	ROUND(Z6, Z7, Z0, Z1, Z2, Z3, Z4, Z5, Z18, 2); EXPAND(Z18, Z19, Z27, Z16)
	ROUND(Z5, Z6, Z7, Z0, Z1, Z2, Z3, Z4, Z19, 3); EXPAND(Z19, Z20, Z28, Z17)
	ROUND(Z4, Z5, Z6, Z7, Z0, Z1, Z2, Z3, Z20, 4); EXPAND(Z20, Z21, Z29, Z18)
	ROUND(Z3, Z4, Z5, Z6, Z7, Z0, Z1, Z2, Z21, 5); EXPAND(Z21, Z22, Z30, Z19)
	ROUND(Z2, Z3, Z4, Z5, Z6, Z7, Z0, Z1, Z22, 6); EXPAND(Z22, Z23, Z31, Z20)
	ROUND(Z1, Z2, Z3, Z4, Z5, Z6, Z7, Z0, Z23, 7); EXPAND(Z23, Z24, Z16, Z21)
	ROUND(Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z7, Z24, 8); EXPAND(Z24, Z25, Z17, Z22)
	ROUND(Z7, Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z25, 9); EXPAND(Z25, Z26, Z18, Z23)
	ROUND(Z6, Z7, Z0, Z1, Z2, Z3, Z4, Z5, Z26, 10); EXPAND(Z26, Z27, Z19, Z24)
	ROUND(Z5, Z6, Z7, Z0, Z1, Z2, Z3, Z4, Z27, 11); EXPAND(Z27, Z28, Z20, Z25)
	ROUND(Z4, Z5, Z6, Z7, Z0, Z1, Z2, Z3, Z28, 12); EXPAND(Z28, Z29, Z21, Z26)
	ROUND(Z3, Z4, Z5, Z6, Z7, Z0, Z1, Z2, Z29, 13); EXPAND(Z29, Z30, Z22, Z27)
	ROUND(Z2, Z3, Z4, Z5, Z6, Z7, Z0, Z1, Z30, 14); EXPAND(Z30, Z31, Z23, Z28)
	ROUND(Z1, Z2, Z3, Z4, Z5, Z6, Z7, Z0, Z31, 15); EXPAND(Z31, Z16, Z24, Z29)
	ADDQ $64, BX
	DECQ R9
	JNZ rounds

	ROUND(Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z7, Z16, 0)
	ROUND(Z7, Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z17, 1)
	ROUND(Z6, Z7, Z0, Z1, Z2, Z3, Z4, Z5, Z18, 2)
	ROUND(Z5, Z6, Z7, Z0, Z1, Z2, Z3, Z4, Z19, 3)
	ROUND(Z4, Z5, Z6, Z7, Z0, Z1, Z2, Z3, Z20, 4)
	ROUND(Z3, Z4, Z5, Z6, Z7, Z0, Z1, Z2, Z21, 5)
	ROUND(Z2, Z3, Z4, Z5, Z6, Z7, Z0, Z1, Z22, 6)
	ROUND(Z1, Z2, Z3, Z4, Z5, Z6, Z7, Z0, Z23, 7)
	ROUND(Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z7, Z24, 8)
	ROUND(Z7, Z0, Z1, Z2, Z3, Z4, Z5, Z6, Z25, 9)
	ROUND(Z6, Z7, Z0, Z1, Z2, Z3, Z4, Z5, Z26, 10)
	ROUND(Z5, Z6, Z7, Z0, Z1, Z2, Z3, Z4, Z27, 11)
	ROUND(Z4, Z5, Z6, Z7, Z0, Z1, Z2, Z3, Z28, 12)
	ROUND(Z3, Z4, Z5, Z6, Z7, Z0, Z1, Z2, Z29, 13)
	ROUND(Z2, Z3, Z4, Z5, Z6, Z7, Z0, Z1, Z30, 14)
	ROUND(Z1, Z2, Z3, Z4, Z5, Z6, Z7, Z0, Z31, 15)

	ACCUMULATE(0, Z0)
	ACCUMULATE(1, Z1)
	ACCUMULATE(2, Z2)
	ACCUMULATE(3, Z3)
	ACCUMULATE(4, Z4)
	ACCUMULATE(5, Z5)
	ACCUMULATE(6, Z6)
	ACCUMULATE(7, Z7)
	KNOTW K3, K2
	ADDQ $64, DX
	DECQ CX
	JNZ block

	TRANSPOSE32(Z0, Z1, Z2, Z3)
	TRANSPOSE32(Z4, Z5, Z6, Z7)
	STORE(Z0, 0); STORE(Z4, 16)
	STORE(Z1, 32); STORE(Z5, 48)
	STORE(Z2, 64); STORE(Z6, 80)
	STORE(Z3, 96); STORE(Z7, 112)
	VZEROUPPER
	RET

// Each entry holds two words, the first in its low half.
DATA swap<>+0(SB)/8, $0x0405060700010203
DATA swap<>+8(SB)/8, $0x0c0d0e0f08090a0b
GLOBL swap<>(SB), RODATA|NOPTR, $16

DATA initial<>+0(SB)/8, $0xbb67ae856a09e667
DATA initial<>+8(SB)/8, $0xa54ff53a3c6ef372
DATA initial<>+16(SB)/8, $0x9b05688c510e527f
DATA initial<>+24(SB)/8, $0x5be0cd191f83d9ab
GLOBL initial<>(SB), RODATA|NOPTR, $32

DATA constants<>+0(SB)/8, $0x71374491428a2f98
DATA constants<>+8(SB)/8, $0xe9b5dba5b5c0fbcf
DATA constants<>+16(SB)/8, $0x59f111f13956c25b
DATA constants<>+24(SB)/8, $0xab1c5ed5923f82a4
DATA constants<>+32(SB)/8, $0x12835b01d807aa98
DATA constants<>+40(SB)/8, $0x550c7dc3243185be
DATA constants<>+48(SB)/8, $0x80deb1fe72be5d74
DATA constants<>+56(SB)/8, $0xc19bf1749bdc06a7
DATA constants<>+64(SB)/8, $0xefbe4786e49b69c1
DATA constants<>+72(SB)/8, $0x240ca1cc0fc19dc6
DATA constants<>+80(SB)/8, $0x4a7484aa2de92c6f
DATA constants<>+88(SB)/8, $0x76f988da5cb0a9dc
DATA constants<>+96(SB)/8, $0xa831c66d983e5152
DATA constants<>+104(SB)/8, $0xbf597fc7b00327c8
DATA constants<>+112(SB)/8, $0xd5a79147c6e00bf3
DATA constants<>+120(SB)/8, $0x1429296706ca6351
DATA constants<>+128(SB)/8, $0x2e1b213827b70a85
DATA constants<>+136(SB)/8, $0x53380d134d2c6dfc
DATA constants<>+144(SB)/8, $0x766a0abb650a7354
DATA constants<>+152(SB)/8, $0x92722c8581c2c92e
DATA constants<>+160(SB)/8, $0xa81a664ba2bfe8a1
DATA constants<>+168(SB)/8, $0xc76c51a3c24b8b70
DATA constants<>+176(SB)/8, $0xd6990624d192e819
DATA constants<>+184(SB)/8, $0x106aa070f40e3585
DATA constants<>+192(SB)/8, $0x1e376c0819a4c116
DATA constants<>+200(SB)/8, $0x34b0bcb52748774c
DATA constants<>+208(SB)/8, $0x4ed8aa4a391c0cb3
DATA constants<>+216(SB)/8, $0x682e6ff35b9cca4f
DATA constants<>+224(SB)/8, $0x78a5636f748f82ee
DATA constants<>+232(SB)/8, $0x8cc7020884c87814
DATA constants<>+240(SB)/8, $0xa4506ceb90befffa
DATA constants<>+248(SB)/8, $0xc67178f2bef9a3f7
GLOBL constants<>(SB), RODATA|NOPTR, $256
